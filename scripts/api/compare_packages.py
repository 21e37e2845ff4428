"""compare_packages.py OLD NEW: prints the breaks between the packages `nexusd` in two directories."""

import sys

import griffe


def main() -> None:
    old, new = (griffe.load("nexusd", search_paths=[path], resolve_aliases=True, allow_inspection=False) for path in sys.argv[1:])
    for change in griffe.find_breaking_changes(old, new):
        # Buf checks the protocol. The value of an attribute is the expression that a constructor assigns.
        is_internal = change.kind is griffe.BreakageKind.ATTRIBUTE_CHANGED_VALUE and "instance-attribute" in change.obj.labels
        if not is_internal and not change.obj.path.startswith("nexusd.generated.") and change.obj.name != "__version__":
            parameter = next((v.name for v in (change.old_value, change.new_value) if isinstance(v, griffe.Parameter)), None)
            print(f"{change.obj.path}{f'({parameter})' if parameter else ''}: {change.kind.value}")


if __name__ == "__main__":
    main()
