// Package manual runs the commands in README.md and docs/ in bash, against real processes. Each page has a test here
// that runs its code blocks in order, with setup and assertions between them. The tests fail if a block is never run or
// a page has no test.
//
// A command block is a fenced code block with a shell language or none; sample output must use another language, such
// as text. A block stops at its first failing command. Variables, functions and the working directory persist between
// blocks.
//
// A line that begins with "holdfast serve" starts a [Server] in the background, and the block continues once the server
// listens. No other process outlives its block, unless it runs in a [Terminal].
//
// Pages use the addresses and paths of a real deployment. Each HOST:PORT is mapped to a free port on one of the test's
// loopback addresses, and each absolute path outside /dev to a path in the test's directory. The default ports are
// mapped too, through the environment.
package manual
