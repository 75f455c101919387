// Package adminhttp is the HTTP server of the admin port. It bounds the connections, memory and
// time that requests use, whatever their handlers do and however slow their clients are.
//
// A request passes through three stages:
//
//  1. It arrives and is authenticated. A large body is charged to a budget as it is read.
//  2. Its handler calls Enter, which limits how many requests of a Class run at once, and writes
//     the response to a buffer. A large response is charged to the budget of the class.
//  3. The buffer is sent. The handler has returned, so a slow client holds nothing else.
//
// In the first and last stage the server is waiting for the client, and may close the connection
// to admit a new one. Only the class Streams skips the buffer.
//
// docs/limits.md lists the limits.
package adminhttp
