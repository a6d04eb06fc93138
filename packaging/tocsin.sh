#!/bin/sh
# Starts Tocsin on the Node.js beside it. `exec` keeps the process id, so signals reach the program.
# A reload must not end this script. Node.js restores the default action of SIGHUP when it starts.
trap '' HUP
self=$0
[ -L "$self" ] && self=$(command -p readlink -f -- "$self")
case $self in */*) home=${self%/*}/.. ;; *) home=.. ;; esac
exec "$home/node/bin/node" -- "$home/dist/io/bundle/main.js" "$@"
