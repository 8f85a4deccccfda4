# Copy to .github/workflows/kiln.yml; see docs/guides/pipelines.md. Set the variable KILN_IMAGE to your image of kiln.
# The self-hosted runners need kiln, gh and an SSH key for the hosts. Anyone who can push a branch can run code on them.
# Set the repository secret KILN_CA_PASSPHRASE. A push to main only saves a plan. To apply it, run this workflow by hand.
name: kiln
on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      run:
        description: ID of the run whose saved plan to apply
        required: true
permissions:
  contents: read
env:
  GH_TOKEN: ${{ github.token }}

jobs:
  validate:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    container: ${{ vars.KILN_IMAGE }}
    permissions: { actions: read, contents: read, security-events: write }
    steps:
      - uses: actions/checkout@v4
      - run: kiln validate --diagnostics=sarif > kiln.sarif || true
      - run: kiln validate --diagnostics=github
      # Optional: a private repository needs the paid Code Security for this.
      - if: always() && vars.KILN_UPLOAD_SARIF == 'true'
        continue-on-error: true
        uses: github/codeql-action/upload-sarif@v3
        with: { sarif_file: kiln.sarif }

  test: # needs no credentials and contacts no host
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    container: ${{ vars.KILN_IMAGE }}
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0, persist-credentials: false }
      - run: kiln test --since "origin/$GITHUB_BASE_REF" --diagnostics=github --format=markdown >> "$GITHUB_STEP_SUMMARY"
        env: { GH_TOKEN: "" }

  comment:
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: self-hosted
    permissions: { contents: read, pull-requests: write }
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0, ref: "${{ github.event.pull_request.head.sha }}" }
      - run: kiln plan --since "origin/$GITHUB_BASE_REF" --format=markdown > plan.md
      - name: Create or update the plan comment
        env:
          NUMBER: ${{ github.event.number }}
        run: |
          issues=repos/$GITHUB_REPOSITORY/issues
          id=$(MARK=$(head -n 1 plan.md) gh api --paginate "$issues/$NUMBER/comments" \
            --jq '.[] | select(.user.type == "Bot" and (.body | startswith(env.MARK))) | .id' | tail -n 1)
          if [ -n "$id" ]; then
            gh api -X PATCH "$issues/comments/$id" -F body=@plan.md
          else
            gh api "$issues/$NUMBER/comments" -F body=@plan.md
          fi

  plan:
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    needs: validate
    runs-on: self-hosted
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      # Each trailer `Allow-Loss: SUBJECT` since the last applied commit becomes an option.
      - run: |
          applied=$(kiln status --json | grep -oP '"commit": ?"\K[0-9a-f]+') || true
          since=$(git merge-base "$applied" HEAD^ 2> /dev/null) || since=HEAD^
          git log --ignore-missing --format='%(trailers:key=Allow-Loss,valueonly,unfold)' HEAD "^$since" -- |
            sed -n 's/^./--allow-loss=&/p' > site.losses
      - run: |
          mapfile -t losses < site.losses
          kiln plan --require-clean "${losses[@]}" -o site.plan --format=html > plan.html
      - run: |
          echo "To apply this plan: \`gh workflow run kiln -f run=$GITHUB_RUN_ID\`" >> "$GITHUB_STEP_SUMMARY"
          kiln show site.plan --format=markdown >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        with: { name: "plan-${{ github.sha }}", path: "site.plan\nsite.losses\nplan.html" }

  apply:
    if: github.event_name == 'workflow_dispatch'
    runs-on: self-hosted
    permissions: { actions: read, contents: read }
    environment: production # if your GitHub plan has required reviewers, they are a second approval
    concurrency: kiln-apply
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      # The name contains the commit, so this step fails if main has changed since the plan.
      - uses: actions/download-artifact@v4
        with:
          name: plan-${{ github.sha }}
          run-id: ${{ inputs.run }}
          github-token: ${{ github.token }}
      - run: |
          mapfile -t losses < site.losses
          kiln apply site.plan "${losses[@]}" --lock-timeout 10m
        env:
          KILN_CA_PASSPHRASE: ${{ secrets.KILN_CA_PASSPHRASE }}

  drift:
    if: github.event_name == 'schedule'
    runs-on: self-hosted
    permissions: { contents: read, issues: write }
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - run: kiln plan --detailed-exitcode --format=markdown > plan.md
      - if: failure()
        run: |
          [ -s plan.md ] || echo "kiln could not make a plan; see run $GITHUB_RUN_ID." > plan.md
          open=$(gh issue list --search 'in:title "OVN has drifted"' --json number --jq '.[0].number // empty')
          if [ -n "$open" ]; then
            gh issue edit "$open" --body-file plan.md
          else
            gh issue create --title "OVN has drifted" --body-file plan.md
          fi
