"""Types the Python sessions of a Markdown page from top to bottom, and compares what they print."""

import doctest
import re
import sys

with open(sys.argv[1], encoding="utf-8") as page:
    text = re.sub(r"(?m)^```.*", "", page.read())
session = doctest.DocTestParser().get_doctest(text, {"__name__": "__main__"}, "tutorial", sys.argv[1], 0)
failed, tried = doctest.DocTestRunner(optionflags=doctest.ELLIPSIS).run(session)
print(f"{tried - failed} of {tried} lines of the tutorial hold")
sys.exit(failed > 0 or tried < 20)
