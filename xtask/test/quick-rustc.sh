#!/usr/bin/env bash
# A RUSTC_WRAPPER that compiles test programs without optimisation, and with debug assertions. They still link the
# optimised libraries, where the time is spent. Cargo's profiles cannot say this: they apply to a whole package.
# It needs bash: dash drops variables such as CARGO_BIN_EXE_consensus-lab, whose names have a hyphen.
case " $* " in
  *" --crate-name protocols "*) exec "$@" ;; # It spends its time in its own typed copies of the simulator.
  *" --crate-name any_bytes "*) exec "$@" -C debug-assertions=on ;; # Its allocator counts every allocation.
  *" --test "*) exec "$@" -C opt-level=0 -C debug-assertions=on ;;
  *) exec "$@" ;;
esac
