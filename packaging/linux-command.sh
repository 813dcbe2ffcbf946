#!/bin/sh
# The command `brokerbench` of the deb and rpm.
program="$(dirname "$(dirname "$(readlink -f "$0")")")/brokerbench"

# Commands without a window load no page, so Chromium's sandbox would protect nothing. And it cannot start as root, in most containers, or
# in a service that may not gain privileges. The other switches spare two processes, and complaints about a missing desktop.
# `--` keeps Chromium from taking an option of the command, such as --type=classic, for its own.
case "${1:-}" in
    '' | open | *[/:]* | [.~]*) ;;
    --version | --help | -v | -h | [!-]*) [ -d "$1" ] || exec "$program" --no-sandbox --no-zygote --log-level=3 -- "$@" ;;
esac
exec "$program" "$@"
