name: Preview

on:
  pull_request:
    types: [opened, synchronize, reopened, closed]

permissions:
  contents: read

# Never cancel a deploy: its state would be lost with the runner.
concurrency:
  group: preview-${{ github.event.number }}
  cancel-in-progress: false

env:
  # as in deploy.yml
  SERVER: 203.0.113.7
  SERVER_PORT: 22
  SERVER_FINGERPRINT: SHA256:put-your-fingerprint-here
  CDKTF_MESOS_SSH_KEY: ~/.ssh/deploy
  # The commands below name it too, because an old branch may have a version of cdktf-mesos that ignores this variable.
  CDKTF_MESOS_ENVIRONMENT: pr-${{ github.event.number }}

defaults:
  run:
    working-directory: deploy

jobs:
  preview:
    # The code of a fork must not get the key, and Dependabot gets no secrets. The author counts, because Dependabot could not
    # destroy a preview that a colleague's push to its branch has opened.
    if: github.event.pull_request.head.repo.full_name == github.repository && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    # holds the secrets
    environment: preview
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Builds and mounts may need these files. Another private repository needs a 'token' that can read it.
          submodules: recursive
          lfs: true
          # The branch may be gone when the pull request is closed.
          ref: ${{ github.event.action == 'closed' && github.event.repository.default_branch || github.event.pull_request.head.sha }}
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
          if [ -n "$ENV_FILE" ]; then printenv ENV_FILE >../.env.pr; fi
          if [ -n "$TFVARS_FILE" ]; then printenv TFVARS_FILE >secrets.auto.tfvars; fi

      - name: Open or update the preview
        if: github.event.action != 'closed'
        run: npx cdktf-mesos deploy "$CDKTF_MESOS_ENVIRONMENT" --auto-approve

      - name: Close the preview, and delete its data
        if: github.event.action == 'closed'
        run: npx cdktf-mesos destroy "$CDKTF_MESOS_ENVIRONMENT" --auto-approve
