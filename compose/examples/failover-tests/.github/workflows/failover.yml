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
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
          cache: npm
      - run: npm ci
      - name: Build the images
        run: node_modules/.bin/patroni-chaos setup
      - run: npm test
      - name: Show the report of every test
        if: always() && hashFiles('reports/*/*/report.md') != ''
        run: cat reports/*/[0-9]*/report.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: reports
          path: reports/
