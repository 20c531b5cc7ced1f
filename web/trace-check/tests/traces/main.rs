//! The tests of the checker. They are one program, because each program would be linked on its own.

mod any_raft;
mod examples;
