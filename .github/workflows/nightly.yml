name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
jobs:
  catalogue:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run setup && npx vitest run release/alone/catalogue
        env:
          PATRONI_CHAOS_SHARD: ${{ matrix.part }}/3
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: part-${{ matrix.part }}
          # `latest` is a link to a run that is there anyway.
          path: |
            reports/ci/catalogue
            !reports/ci/catalogue/**/latest
          retention-days: 1

  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The lab takes Kubernetes from conda-forge.
      - run: echo "$CONDA/condabin" >> "$GITHUB_PATH"
      # The job above runs that catalogue.
      - run: npm run setup && npx vitest run --exclude '**/release/alone/catalogue.test.ts' --shard ${{ matrix.part }}/4
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: all-${{ matrix.part }}
          # The links in node_modules lead to the checkout.
          path: |
            reports/ci
            !reports/ci/**/latest
            !reports/ci/library/*/node_modules

  arm:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm test

  report:
    needs: catalogue
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: parts
      - run: .ci/report parts
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: catalogue
          path: parts
