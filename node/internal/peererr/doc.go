// Package peererr carries errors between servers so that errors.Is still works on the other side.
//
// From format level 2 an error travels as a code and a free message. The first release compares whole texts, so those
// texts are frozen here, independent of how the errors are worded now.
package peererr
