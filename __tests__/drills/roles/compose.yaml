services:
  python:
    image: registry.example/apps/aws-clients:1
    command: python3 client.py python
    restart: always
