name: pin

# Proposes the digests of the releases that Slipway names, as upstream's own sites give them.
on:
  push:
    branches: [main]
    paths: [api/versions.mjs, api/kubernetes-releases.mjs, api/upstream.mjs, 'setup/part*.mjs']
  workflow_dispatch:

permissions:
  contents: write
  pull-requests: write

jobs:
  pin:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - run: npm ci --ignore-scripts
      - run: npm run pin && npx oxfmt api/upstream-digests.mjs
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          git diff --quiet && exit 0
          gh auth setup-git
          git switch --create "pin-$GITHUB_RUN_ID"
          git -c user.name='github-actions[bot]' -c user.email='github-actions[bot]@users.noreply.github.com' commit --all --message "Pin upstream's releases"
          git push origin HEAD
          gh pr create --fill --head "pin-$GITHUB_RUN_ID"
