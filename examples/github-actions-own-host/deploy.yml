name: Deploy

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# One deploy at a time, and never cancel one: its state would be lost with the runner.
concurrency:
  group: deploy
  cancel-in-progress: false

env:
  # as in main.ts
  SERVER: 203.0.113.7
  SERVER_PORT: 22
  # on the server: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub
  SERVER_FINGERPRINT: SHA256:put-your-fingerprint-here
  # takes the place of privateKeyFile in main.ts
  CDKTF_MESOS_SSH_KEY: ~/.ssh/deploy

defaults:
  run:
    # the project's folder
    working-directory: deploy

jobs:
  deploy:
    runs-on: ubuntu-24.04
    # holds the secrets
    environment: production
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Builds and mounts may need these files. Another private repository needs a 'token' that can read it.
          submodules: recursive
          lfs: true
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: hashicorp/setup-terraform@dfe3c3f87815947d99a8997f908cb6525fc44e9e # v4.0.1
        with:
          terraform_version: 1.15.5
      - run: npm ci --ignore-scripts

      - name: Verify the server's host key
        run: npx cdktf-mesos accept-host-key "$SERVER" --address "$SERVER:$SERVER_PORT" --fingerprint "$SERVER_FINGERPRINT"

      - name: Save the secrets
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
          ENV_FILE: ${{ secrets.ENV_FILE }}
          TFVARS_FILE: ${{ secrets.TFVARS_FILE }}
        run: |
          : "${SSH_PRIVATE_KEY:?add this secret to the environment}"
          umask 077
          mkdir -p ~/.ssh
          printenv SSH_PRIVATE_KEY >~/.ssh/deploy
          if [ -n "$ENV_FILE" ]; then printenv ENV_FILE >../.env; fi
          if [ -n "$TFVARS_FILE" ]; then printenv TFVARS_FILE >secrets.auto.tfvars; fi

      - name: Deploy
        run: npx cdktf-mesos deploy --auto-approve

      - name: Check the services
        run: npx cdktf-mesos status
