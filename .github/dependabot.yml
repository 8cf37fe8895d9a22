version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A release that was published by an intruder is usually withdrawn within days. Security updates do not wait.
    cooldown: { default-days: 7 }
    groups:
      # These packages work only in the same version.
      temporal: { patterns: ['@temporalio/*'] }
      aws: { patterns: ['@aws-sdk/*'] }
      tools: { dependency-type: development }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
