variable "package" {
  description = "A Linux archive from `make dist`."
  type        = string
}

variable "project" {
  description = "The Google Cloud project."
  type        = string
}
