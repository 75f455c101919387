// Package manual runs the commands in README.md and docs/, in bash and against real
// processes. Each page has a test here, which goes through its blocks in order, and
// arranges and asserts between them. A block that was left out fails the test, and so
// does a page that no test opens.
//
// A block is fenced as a shell's, or without a language; output belongs into a
// fence of another language, such as text. The first command that fails ends its
// block. Variables, functions and the working directory last from block to block.
//
// A line that begins with "holdfast serve" starts a [Server] in the background, and
// the block goes on once that listens. Nothing else outlives its block, unless it is
// run in a [Terminal].
//
// Pages name the addresses and paths of a real site. Each HOST:PORT becomes a free
// port on a loopback address of the test, and each absolute path outside /dev one
// in its folder. The default ports are mapped as well, through the environment.
package manual
