import sys

# The tests run in the checkout.
sys.dont_write_bytecode = True
pytest_plugins = ["pytester"]
