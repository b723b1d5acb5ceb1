// judge FILE: whether there is an order of all calls in FILE that explains every answer and in which
// no call comes after one that began when it had ended already. namespace_history writes such files.
//
// Exit code 0: there is one. 1: there is none, with the first stretch that has none. 2: it cannot say.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const names = 100
const absent = -1
const patience = 2 * time.Minute // for one stretch

// What each name stands for: the permission of its directory.
type state [names]int16

type call struct {
	kind  string // mkdir, rename, replace, delete, chmod, stat, list
	a, b  int
	value int16 // the permission that was given
}

type answer struct {
	unknown bool // nobody knows whether it happened
	done    bool // not refused
	value   int16
	all     state // of list
}

func apply(before interface{}, input interface{}, output interface{}) (bool, interface{}) {
	now, in, out := before.(state), input.(call), output.(answer)
	next, done := now, true
	switch in.kind {
	case "mkdir":
		if now[in.a] == absent {
			next[in.a] = in.value
		}
	case "rename", "replace":
		done = now[in.a] != absent && (in.kind == "replace" || now[in.b] == absent)
		if done {
			next[in.b], next[in.a] = now[in.a], absent
		}
	case "delete":
		done = now[in.a] != absent
		next[in.a] = absent
	case "chmod":
		done = now[in.a] != absent
		if done {
			next[in.a] = in.value
		}
	case "stat":
		return out.unknown || now[in.a] == out.value, now
	}
	return out.unknown || done == out.done, next
}

// "CLIENT BEGIN END KIND A B VALUE OUTCOME": times in ns, OUTCOME one of ok, refused, unknown.
// "CLIENT BEGIN END list V0 V1 ... V99" ends a stretch: nothing else was under way.
func parse(line string, never int64) (porcupine.Operation, error) {
	words := strings.Fields(line)
	if len(words) < 8 {
		return porcupine.Operation{}, fmt.Errorf("too short: %q", line)
	}
	numbers := make([]int64, len(words))
	for i, word := range words {
		number, err := strconv.ParseInt(word, 10, 64)
		if err != nil && i != 3 && i != 7 {
			return porcupine.Operation{}, fmt.Errorf("%q is no number in %q", word, line)
		}
		numbers[i] = number
	}
	in, out := call{kind: words[3]}, answer{}
	if in.kind == "list" {
		if len(words) != 4+names {
			return porcupine.Operation{}, fmt.Errorf("not %d names: %q", names, line)
		}
		for i := range out.all {
			out.all[i] = int16(numbers[4+i])
		}
	} else {
		in.a, in.b, in.value = int(numbers[4]), int(numbers[5]), int16(numbers[6])
		out.value = in.value
		out.done, out.unknown = words[7] == "ok", words[7] == "unknown"
	}
	end := numbers[2]
	if out.unknown {
		end = never // it may still happen
	}
	return porcupine.Operation{
		ClientId: int(numbers[0]), Input: in, Call: numbers[1], Output: out, Return: end,
	}, nil
}

// Cuts a stretch into the calls of names that no rename joins. It is linearizable when each part is,
// and the search, which doubles with each call that is under way, stays short. The list counts as a
// look at each name, as nothing else happens meanwhile.
func independentParts(stretch []porcupine.Operation) [][]porcupine.Operation {
	var partOf [names]int
	for name := range partOf {
		partOf[name] = name
	}
	for _, operation := range stretch {
		if in := operation.Input.(call); in.kind == "rename" || in.kind == "replace" {
			from, to := partOf[in.a], partOf[in.b]
			for name := range partOf {
				if partOf[name] == from {
					partOf[name] = to
				}
			}
		}
	}
	parts := make([][]porcupine.Operation, names)
	for _, operation := range stretch {
		if in := operation.Input.(call); in.kind != "list" {
			parts[partOf[in.a]] = append(parts[partOf[in.a]], operation)
			continue
		}
		for name, value := range operation.Output.(answer).all {
			look := operation
			look.Input, look.Output = call{kind: "stat", a: name}, answer{value: value}
			parts[partOf[name]] = append(parts[partOf[name]], look)
		}
	}
	return parts
}

func check(begin state, stretch []porcupine.Operation) porcupine.CheckResult {
	return porcupine.CheckOperationsTimeout(porcupine.Model{
		Init:      func() interface{} { return begin },
		Step:      apply,
		Partition: independentParts,
	}, stretch, patience)
}

func judge(path string) int {
	file, err := os.Open(path)
	if err != nil {
		fmt.Println(err)
		return 2
	}
	defer file.Close()
	var begin state
	for i := range begin {
		begin[i] = absent
	}
	var stretch []porcupine.Operation
	calls, stretches := 0, 0
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		operation, err := parse(lines.Text(), 1<<62)
		if err != nil {
			fmt.Println(err)
			return 2
		}
		stretch = append(stretch, operation)
		if operation.Input.(call).kind != "list" {
			continue
		}
		calls += len(stretch)
		stretches++
		switch check(begin, stretch) {
		case porcupine.Illegal:
			fmt.Printf("no order of calls explains the answers of stretch %d (%d calls from %d ns on)\n",
				stretches, len(stretch), stretch[0].Call)
			return 1
		case porcupine.Unknown:
			fmt.Printf("stretch %d takes longer than %v to judge\n", stretches, patience)
			return 2
		}
		begin = operation.Output.(answer).all
		stretch = stretch[:0]
	}
	if len(stretch) > 0 || stretches == 0 {
		fmt.Printf("%s does not end with a list of all names\n", path)
		return 2
	}
	fmt.Printf("%d calls in %d stretches are linearizable\n", calls, stretches)
	return 0
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "Usage: judge FILE")
		os.Exit(2)
	}
	os.Exit(judge(os.Args[1]))
}
