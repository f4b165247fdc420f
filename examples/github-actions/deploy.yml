name: Deploy

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# One deploy at a time, and never cancel one: that would leave the state locked.
concurrency:
  group: deploy
  cancel-in-progress: false

env:
  AWS_REGION: eu-west-1
  ROLE: arn:aws:iam::123456789012:role/deploy-notes
  CLUSTER: notes
  HOST_KEYS: s3://my-states/notes/known_hosts.d

jobs:
  deploy:
    runs-on: ubuntu-24.04
    # The role trusts only this environment, which also holds the secrets.
    environment: production
    # less than the two hours for which the credentials last
    timeout-minutes: 100
    permissions:
      contents: read
      id-token: write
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

      - id: aws
        uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ env.ROLE }}
          role-duration-seconds: 7200
          aws-region: ${{ env.AWS_REGION }}

      - name: Save the SSH key, and fetch the host keys
        env:
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
        run: |
          : "${SSH_PRIVATE_KEY:?add this secret to the environment}"
          umask 077
          mkdir -p ~/.ssh ~/.cdktf-mesos/known_hosts.d
          printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519
          aws s3 sync "$HOST_KEYS" ~/.cdktf-mesos/known_hosts.d --only-show-errors

      - name: Open SSH to this runner
        run: bash .github/bin/ssh-access open "$CLUSTER"

      - name: Deploy
        env:
          # one line for each secret variable of your program
          TF_VAR_database_password: ${{ secrets.DATABASE_PASSWORD }}
          TF_VAR_backup_password: ${{ secrets.BACKUP_PASSWORD }}
        run: npx cdktf-mesos deploy --auto-approve

      - name: Check the services
        run: npx cdktf-mesos status

      - name: Close SSH
        if: always() && steps.aws.outcome == 'success'
        run: bash .github/bin/ssh-access close "$CLUSTER"

      - name: Keep the host keys of new machines
        if: always() && steps.aws.outcome == 'success'
        run: aws s3 sync ~/.cdktf-mesos/known_hosts.d "$HOST_KEYS" --exclude '.*' --only-show-errors
