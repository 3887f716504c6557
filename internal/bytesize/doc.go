// Package bytesize reads sizes such as 512m, for settings and for the options of databases.
package bytesize
