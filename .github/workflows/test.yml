# Runs the gate, the shards and the tests that need only Node.js, builds a release, and tries its packages on each system. See RELEASING.md.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      release:
        description: Whether the packages are signed and will be published
        type: boolean
        required: true
    secrets:
      MAVEN_GPG_KEY:
        required: false
      MAVEN_GPG_PASSPHRASE:
        required: false

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  shards:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: list
        run: jq -r '"names=" + (["core", .[].name] | tojson)' test/support/gate/shards.json >>"$GITHUB_OUTPUT"

  gate:
    needs: shards
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.shards.outputs.names) }}
    runs-on: ubuntu-latest
    # The tests install Debian's packages as root, and some create namespaces or start a container engine.
    container:
      image: node:26-bookworm
      # With cgroup v2, a nested engine cannot use a private namespace, whose root group already has processes.
      # Some tests connect to ::1.
      options: --init --privileged --cgroupns=host --sysctl net.ipv6.conf.all.disable_ipv6=0
    # This is at least twice the estimate of the longest shard, including the installation.
    timeout-minutes: 120
    env:
      # The image has no locale, so Java would read arguments and file names as ASCII.
      LANG: C.UTF-8
      OTTLA_SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v6
        with:
          # Some tests run the manual of the last release's commit.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The builds of setup-python need a newer C library than this image has.
      - name: Install Python, and a Maven that can fetch the required one
        run: |
          micromamba create -qy -p /opt/python -c conda-forge python=3.15
          ln -s /opt/python/bin/python3 /usr/local/bin/
          apt-get update && apt-get install -y --no-install-recommends maven
      - uses: ./.github/actions/java
      - name: Run the linters and the core
        if: matrix.shard == 'core'
        run: bash .ci/run
      - name: Run the shard
        if: matrix.shard != 'core'
        run: |
          node scripts/ci-install.ts
          npm ci
          node .ci/tests.ts --shard "$OTTLA_SHARD" --without-core
      - uses: actions/upload-artifact@v6
        with:
          name: test-results-${{ matrix.shard }}
          path: .cache/test-results
          include-hidden-files: true
          overwrite: true
          retention-days: ${{ inputs.release && 30 || 1 }}

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: ["26"]
        # Later releases have built-ins that the oldest supported one lacks.
        include:
          - os: ubuntu-latest
            node: 26.0.0
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci
      # With CI=true a skipped test fails, and some tests need Linux or namespaces.
      - run: CI=false npm test
      - run: CI=false npm run test:integration

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # The bundled packages are development dependencies, so `--omit=dev` would miss code that users get.
      - run: npm audit --audit-level=high

  build:
    needs: gate
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: ./.github/actions/java
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - run: npm ci
      # Without the results of the core and every shard, the release is a rehearsal.
      - uses: actions/download-artifact@v7
        with:
          pattern: test-results-*
          merge-multiple: true
          path: .cache/test-results
      - name: Import the signing key
        if: inputs.release && vars.WITHOUT_MAVEN != 'true'
        env:
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
        run: |
          gpg --batch --import <<<"${MAVEN_GPG_KEY:?Add this secret to the repository.}"
          gpg --list-secret-keys --with-colons | awk -F: '$1 == "sec" { print "SIGNING_KEY=" $5 }' >>"$GITHUB_ENV"
      - name: Build the packages
        env:
          WITHOUT_MAVEN: ${{ vars.WITHOUT_MAVEN == 'true' }}
          MAVEN_GROUP: ${{ vars.MAVEN_GROUP }}
          MAVEN_GPG_PASSPHRASE: ${{ inputs.release && secrets.MAVEN_GPG_PASSPHRASE || '' }}
        run: |
          flags=(--repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY")
          if [ "$WITHOUT_MAVEN" = true ]; then
            flags+=(--without-maven)
          elif [ -n "$MAVEN_GROUP" ]; then
            flags+=(--group "$MAVEN_GROUP")
          fi
          if [ -n "$SIGNING_KEY" ]; then
            mvn -B -q help:evaluate '-Dexpression=project.repositories[0].url' "-Doutput=$RUNNER_TEMP/central"
            flags+=(--signing-key "$SIGNING_KEY" --maven-published "$(cat "$RUNNER_TEMP/central")")
          fi
          npm run release -- "${flags[@]}"
      - name: Refuse to publish a rehearsal
        if: inputs.release
        run: jq -e .isComplete dist/release/ottla-release.json
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: dist/release
          compression-level: 0
          retention-days: ${{ inputs.release && 30 || 1 }}

  smoke:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: ./.github/actions/java
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: dist/release
      - run: bash .ci/smoke dist/release

  image:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: docker build --tag ottla .
      - run: docker run --detach --name ottla ottla
      - run: timeout 60 sh -c 'until docker exec ottla node /opt/ottla/image/health.cjs; do sleep 1; done'
      - if: failure()
        run: docker logs ottla
