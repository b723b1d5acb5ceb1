"""What a program wrote, before any name in it is resolved: SQL text and the client's expressions, as one tree."""
