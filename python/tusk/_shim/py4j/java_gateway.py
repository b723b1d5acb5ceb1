"""Names that programs and libraries import although they use no JVM."""


class JavaObject:
    pass


def java_import(jvm: object, name: str) -> None:
    """It has no effect. A class that Tusk lacks is refused when it is called."""
