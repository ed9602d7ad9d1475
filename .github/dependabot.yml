# This file has not run on GitHub.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site]
    schedule: { interval: weekly }
    # A release that was taken over is usually withdrawn within days.
    cooldown: { default-days: 7 }
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # The types are those of the oldest Node that package.json accepts.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions:
        patterns: ['*']
