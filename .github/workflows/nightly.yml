name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - id: list
        shell: node {0}
        run: |
          import(`${process.env.GITHUB_WORKSPACE}/test/slow-parts.mjs`).then(({ slowParts }) => {
            const parts = JSON.stringify(['plain-worker', ...Object.keys(slowParts)]);
            require('node:fs').appendFileSync(process.env.GITHUB_OUTPUT, `parts=${parts}\n`);
          });

  slow:
    name: ${{ matrix.part }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    # Several parts need root on Debian 12. Set-up installs a Docker engine in this container.
    container:
      image: node:26-bookworm
      options: --privileged --cgroupns=host --init --shm-size=4g
      volumes: [/var/lib/docker]
    steps:
      - uses: actions/checkout@v5
        # Some tests install a release from the history.
        with: { persist-credentials: false, fetch-depth: 0 }
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: >-
          apt-get update && apt-get install --yes --no-install-recommends fdisk hcloud-cli jq libvirt-clients mmdebstrap ostree
          qemu-system-arm qemu-system-x86 qemu-user-static qemu-utils tcpdump xorriso
      - uses: actions/setup-go@v6
        with: { go-version: '1.27', cache: false }
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - run: npm run test:full -- "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with: { name: '${{ matrix.part }}', path: test-output }

  first-run:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # Of GitHub's Macs, only those with Intel processors can run Docker's virtual machine.
        system: [ubuntu-24.04, ubuntu-24.04-arm, macos-15-intel]
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 26 }
      - if: runner.os == 'macOS'
        run: brew install colima docker && colima start --cpu 4 --memory 8
      - run: npm run demo
