"""Prints what the installed package offers to programs, one `Fact` of breaks.ts per line."""

import contextlib
import inspect
import io
import re

import pytest

import brokerbench

offered = []
PROTOCOL_METHODS = ("__enter__", "__exit__")
# Only start_cluster creates these, so their constructors are private.
NOT_CONSTRUCTED = (brokerbench.Cluster, brokerbench.Faults)


def describe_function(name, function):
    signature = inspect.signature(function)
    offered.append(f"{name}: accepts a call")
    if isinstance(signature.return_annotation, str):
        offered.append(f"{name}: returns {signature.return_annotation}")
    for position, parameter in enumerate(it for it in signature.parameters.values() if it.name != "self"):
        if parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            offered.append(f"{name}: takes {'*args' if parameter.kind is parameter.VAR_POSITIONAL else '**kwargs'}")
            continue
        if parameter.kind is not parameter.POSITIONAL_ONLY:
            offered.append(f"{name} {parameter.name}: works as a keyword")
        if parameter.kind is not parameter.KEYWORD_ONLY:
            offered.append(f"{name} {parameter.name}: has the position {position}")
        if parameter.default is parameter.empty:
            offered.append(f"{name} {parameter.name}: is required")
        else:
            offered.append(f"{name} {parameter.name}: defaults to {parameter.default!r}")


def describe_class(name, cls):
    offered.extend(f"{name}: extends {base.__name__}" for base in cls.__mro__[1:-1])
    assigned = re.findall(r"self\.([a-z]\w*)(?::[^=\n]+)? = ", inspect.getsource(cls))
    offered.extend(f"{name} {attribute}" for attribute in [*inspect.get_annotations(cls), *assigned])
    for member_name, member in vars(cls).items():
        if isinstance(member, property):
            offered.append(f"{name} {member_name}")
        elif inspect.isfunction(member) and (not member_name.startswith("_") or member_name in PROTOCOL_METHODS):
            describe_function(f"{name} {member_name}", member)
    if issubclass(cls, tuple):
        offered.append(f"{name}: unpacks to {', '.join(cls._fields)}")
    elif issubclass(cls, dict):
        offered.extend(f"{name} {key}: is required" for key in sorted(cls.__required_keys__))
    elif "__init__" in vars(cls) and cls not in NOT_CONSTRUCTED:
        describe_function(name, cls.__init__)


def read_pytest_output(option):
    with contextlib.redirect_stdout(io.StringIO()) as output:
        pytest.main([option, "-p", "no:cacheprovider", "--noconftest", __file__])
    return output.getvalue()


def describe_plugin():
    options = re.findall(r"^  (--kafka\S*)", read_pytest_output("--help"), re.MULTILINE)
    offered.extend(f"pytest {option}".replace("=", ": takes ") for option in options)
    fixtures = re.findall(r"^(.*) -- .*brokerbench.pytest_plugin\.py", read_pytest_output("--fixtures"), re.MULTILINE)
    for fixture in fixtures:
        name, _, scope = fixture.partition(" ")
        offered.append(f"{name}: works as a fixture {scope}".rstrip())
    for keywords in re.findall(r"^@pytest\.mark\.kafka\((.*?)\)", read_pytest_output("--markers"), re.MULTILINE):
        offered.extend(f"pytest.mark.kafka {keyword}" for keyword in keywords.split(", "))


for public_name in brokerbench.__all__:
    value = getattr(brokerbench, public_name)
    offered.append(public_name)
    (describe_class if inspect.isclass(value) else describe_function)(public_name, value)
describe_plugin()
print("\n".join(dict.fromkeys(offered)))
