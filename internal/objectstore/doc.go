// Package objectstore reads and writes whole files in a local directory, in Amazon S3 or a compatible server (s3://),
// and in Google Cloud Storage (gs://).
//
// Both clouds are reached with one client, minio-go: Cloud Storage's XML API has the same listing and multipart calls
// as S3 and accepts OAuth tokens. Endpoints and credentials come only from the process environment. A URI can come
// from a Cypher statement, so it must not be able to send the process's credentials to another host.
//
// Every transfer has an idle timeout, a broken download is resumed, and an S3 bucket is followed to its region. The
// package starts no goroutines.
package objectstore
