// Package fault injects faults into a broker's process, disk, clock and network.
//
// Node runs `holdfast serve` as a child process. It can kill, pause and stop the process, restart it on the same data
// directory and ports, and skew its clock. Cluster manages three Nodes. The functions in file.go corrupt the files of a
// stopped node as a power failure or a bad disk would. Disk is a small dedicated file system that can fill up, freeze,
// or lose all unsynced data. Network provides hosts whose links can be cut, slowed or made lossy; Proxy cuts and slows
// links on loopback, without root. Cgroup starves a process of CPU or freezes it, and Failpoint stops a process at a
// named point in its code.
//
// The package uses only the broker's command line and HTTP ports, and the tests of any package may import it. It logs
// nothing; Node.Output returns the output of the process.
package fault
