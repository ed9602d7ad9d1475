name: ci
on:
  push:
    branches: [main]
  pull_request:
jobs:
  unit:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run typecheck
      - run: npm run lint
      - run: npm run test:unit

  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: .ci/run
      - run: .ci/report reports/ci/catalogue
        if: always()
        env:
          GH_TOKEN: ${{ github.token }}
          # Empty for a push.
          PULL_REQUEST: ${{ github.event.pull_request.number }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports
          # The links in node_modules lead to the checkout.
          path: |
            reports/ci
            !reports/ci/**/latest
            !reports/ci/library/*/node_modules
