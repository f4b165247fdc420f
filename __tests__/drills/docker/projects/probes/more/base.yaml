services:
  base:
    image: example/probe:1
    environment: { INHERITED: base }
