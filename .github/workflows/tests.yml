name: tests

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - run: npm ci
      - run: npm run check

  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      # Only root's set-up installs the Debian packages that the tests need.
      - run: sudo env "PATH=$PATH" npm test
      - if: failure()
        run: sudo chmod -R a+rX test-output
      - if: failure()
        uses: actions/upload-artifact@v4
        with: { name: test-output, path: test-output }
