name: failover
on:
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Build the images
        run: node_modules/.bin/patroni-chaos setup
      - run: npm test
      - name: Show the report of every test
        if: always() && hashFiles('reports/*/*/report.md') != ''
        run: cat reports/*/[0-9]*/report.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports
          path: reports/
