# For a tag such as v1.2.3: tests that commit and its package, and attaches the package to a draft of the release.
# This workflow passes actionlint, but has not run on GitHub.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Check the tag, and take its notes from the changelog
        run: |
          version=$(node -p 'require("./package.json").version')
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "expected the tag v$version" >&2; exit 1; }
          mkdir "$RUNNER_TEMP/release"
          # The changelog's links are relative to the repository.
          awk -v version="$version" '/^## / { isWanted = $2 == version; next } isWanted' CHANGELOG.md |
            sed "s|](docs/|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/|g" \
              > "$RUNNER_TEMP/release/notes.txt"
          [ -s "$RUNNER_TEMP/release/notes.txt" ] || { echo "expected $version in the changelog" >&2; exit 1; }
      - run: .ci/run
      - run: npm pack --pack-destination "$RUNNER_TEMP/release"
      - name: Run a failover with the package, outside the clone
        working-directory: ${{ runner.temp }}
        run: |
          npm install --global --prefix installed --ignore-scripts ./release/patroni-chaos-*.tgz
          installed/bin/patroni-chaos run leader-kill
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: ${{ runner.temp }}/release

  # The only job that may write to the repository. It runs no code of the project or of its dependencies.
  attach:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: |
          sha256sum patroni-chaos-*.tgz > SHA256SUMS
          gh release view "$GITHUB_REF_NAME" > /dev/null ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.txt
          gh release upload "$GITHUB_REF_NAME" patroni-chaos-*.tgz SHA256SUMS
