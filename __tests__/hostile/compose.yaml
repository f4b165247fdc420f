services:
  web7:
    image: nginx
    volumes: [./folder/Dockerfile:/file7:ro]
  migrate7:
    image: nginx
    profiles: [jobs]
