// Command go is ../tour.py with the official Go driver. Its arguments are a URI and the file with the steps.
package main
