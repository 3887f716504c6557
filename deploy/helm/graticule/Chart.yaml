apiVersion: v2
name: graticule
description: A Graticule cluster, or one region of it
type: application
version: 0.4.0-dev
