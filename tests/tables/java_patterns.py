"""The patterns of java_patterns.txt and random ones, with Java's answers, for test_java_patterns.py.

Run as a program with Java 17 on the PATH, it records the answers in java_patterns.json.xz.
"""

import json
import lzma
import pathlib
import random
import subprocess

HERE = pathlib.Path(__file__).parent
ANSWERS = HERE / "java_patterns.json.xz"

# Each written pattern meets all of these.
TEXTS = [
    "", "a", "a\n", "a\r\n", "a b", "ab\nAB\r\nb\ra\x85c\u2028d\n\n", "aaa abab abc aab bc", "a,b,,c,", " pad\t\x0b\xa0x\u3000 ",
    "Größe GRÖSSE straße STRAẞE Éé éÉ", "İstanbul ıi Kelvin \u212a ſ µ Σσς ǅ", "Привет, мир! Ελλάδα 서울 東京 ひらがな カタカナ",
    "שלום مرحبا ١٢٣ हिन्दी ไทย", "cafe\u0301 e\u0301\u0300x _\u0301 \u0301a ❤\ufe0f ½ Ⅷ ª ⓐ", "ok 😀 𝒜𠀀 go👍🏽", "the the The THE end",
    '127.0.0.1 - frank [10/Oct/2000:13:55:36 -0700] "GET /a/b.gif?x=1&y=%20 HTTP/1.0" 200 2326 "-" "Mozilla/5.0 (X11)"',
    "2024-03-05 12:34:56,789 ERROR [main] org.apache.Foo: failed id=42 user=bob", "Mar  5 01:02:03 host sshd[812]: from 10.0.0.256",
    "ann.lee+x@mail.example.org", "write to <Bob_1@x-y.co.uk>, or not@", "https://www.example.com:8080/a/b.html?q=1&r=é#top",
    "http://example.com/some/long/path/with/many/parts/and_more/index.html?", "+1 (555) 123-4567, 555.987.6543", "Passw0rd!x",
    "$1,234,567.89 -0.5e10 €12 007 0xFF", 'x,"b,c",d;k=v|"q\\"r"', "<a href='u'>text</a><br/> &amp; {\"k\": [1, 2]}",
    "camelCaseHTTPText snake_case #tag @you", "C:\\dir\\file.tar.gz", "a.b*c [x] (y) {2} a-z ^$ & 50% \x00\x07\x1b", "100%", "a_b",
    "123e4567-e89b-12d3-a456-426614174000 fe80::1 00:1A:2b:3c:4D:5e",
]  # fmt: skip

ATOMS = r"""a a a b b c A é É ß k 😀 1 \x20 , - \n \r . . \d \w \s \W \S \h \v \R [ab] [^a] [^\d,] [a-cé] [^é] [\W1] [Z-a]
    \p{Alpha} \p{L} \P{Lu} \p{Lower} \p{IsLatin} [\p{L}&&[^a]] [^a[b]] [\w&&[^b]1] [^\P{Ll}b] [a-] \Q.a\E \u0061 \0142 \p{Mn}""".split()
ANCHORS = r"^ $ \b \B \A \Z \z \G \1 \2 (?i) (?-i) (?m) (?s) (?d) (?iu) (?U) (?x)".split()
QUANTIFIERS = "* + ? * + ? *? +? ?? {2} {1,2} {2,} {0,2}? {0} {1} *+ ++ ?+ {1,2}+".split()
GROUPS = "(%s) (%s) (%s) (%s) (?:%s) (?:%s) (?=%s) (?!%s) (?>%s) (?i:%s) (?<=%s) (?<!%s)".split()
SIGNS = [*"ab1,-&^$.|?*+()[[]]{}\\\\ #:<>=!QEdpxk0", "&&", "(?", "(?x)", "{1}", "[^"]
LETTERS = [*"aaaabbbcA1 ,_-\n\r", "é", "É", "ß", "\u212a", "\u0301", "\r\n", "😀"]


def written_patterns():
    lines = (HERE / "java_patterns.txt").read_text(encoding="utf-8").split("\n")
    return [line.replace("⏎", "\n") for line in lines if line and not line.startswith("# ")]


def random_pattern(rng, depth=0):
    def piece():
        choice = rng.random()
        if choice < 0.15:
            return rng.choice(ANCHORS)
        is_group = choice < 0.45 and depth < 2
        atom = rng.choice(GROUPS) % random_pattern(rng, depth + 1) if is_group else rng.choice(ATOMS)
        return atom + rng.choice(QUANTIFIERS) * (rng.random() < 0.4)

    return "|".join("".join(piece() for _ in range(rng.randint(0, 3))) for _ in range(rng.choice([1, 1, 1, 2, 3])))


def random_case(rng):
    """Returns a pattern and texts. One pattern in four is a mere row of signs, which tries the parser."""
    if rng.random() < 0.25:
        pattern, letters = "".join(rng.choices(SIGNS, k=rng.randint(1, 9))), SIGNS
    else:
        pattern = random_pattern(rng) or "(?:)"  # Spark has its own rule for a split at the empty pattern.
        # In these, Java may begin between the surrogates of a character.
        letters = LETTERS[:-1] if any(each in pattern for each in ("(?<", "\\B", "(?!")) else LETTERS
    return pattern, ["".join(rng.choices(letters, k=rng.randint(0, 8))) for _ in range(10)]


def ask_java(cases):
    """Adds the answers to each pattern and its texts. JavaPatterns.java says what they are."""
    lines = "".join(",".join(word.encode().hex() for word in (pattern, *texts)) + "\n" for pattern, texts in cases)
    output = subprocess.check_output(["java", HERE / "JavaPatterns.java"], input=lines, text=True)
    return [(*case, json.loads(line)) for case, line in zip(cases, output.splitlines())]


def random_cases(seed, count):
    rng = random.Random(seed)
    return ask_java([random_case(rng) for _ in range(count)])


def recorded():
    return json.loads(lzma.decompress(ANSWERS.read_bytes()))


if __name__ == "__main__":
    answers = {"written": ask_java([(each, TEXTS) for each in written_patterns()]), "random": random_cases(1, 1000)}
    ANSWERS.write_bytes(lzma.compress(json.dumps(answers, ensure_ascii=False).encode()))
