# Copy to .gitlab-ci.yml; see docs/guides/pipelines.md. The runners with the tag `ovn` need bash, kiln, glab, jq and an SSH key for the hosts.
# Anyone who can push a branch can run code on them.
# Set the variables KILN_IMAGE (your image of kiln), GITLAB_TOKEN (scope api) and, for the environment `production`,
# KILN_CA_PASSPHRASE.
stages: [validate, plan, apply]
default:
  tags: [ovn]
variables:
  GIT_DEPTH: "0"
  GITLAB_HOST: $CI_SERVER_URL

.merged: &merged
  if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

validate:
  stage: validate
  image: $KILN_IMAGE
  inherit: { default: false } # any runner
  rules:
    - if: $CI_PIPELINE_SOURCE == "push"
  script:
    - kiln validate --diagnostics=sarif > kiln.sarif || true
    - kiln validate
  artifacts: { when: always, paths: [kiln.sarif] }

test: # needs no credentials and contacts no host
  stage: validate
  image: $KILN_IMAGE
  inherit: { default: false }
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - kiln test --since "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --junit kiln-test.xml
  artifacts: { when: always, reports: { junit: kiln-test.xml } }

comment:
  stage: plan
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - kiln plan --since "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --format=markdown > plan.md
    - |
      notes=projects/$CI_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
      id=$(glab api --paginate "$notes" | jq --arg mark "$(head -n 1 plan.md)" '.[] | select(.body | startswith($mark)) | .id' | tail -n 1)
      if [ -n "$id" ]; then glab api -X PUT "$notes/$id" -F body=@plan.md; else glab api -X POST "$notes" -F body=@plan.md; fi

plan:
  stage: plan
  rules:
    - *merged
  script:
    # Each trailer `Allow-Loss: SUBJECT` since the last applied commit becomes an option.
    - |
      applied=$(kiln status --json | grep -oP '"commit": ?"\K[0-9a-f]+') || true
      since=$(git merge-base "$applied" HEAD^ 2> /dev/null) || since=HEAD^
      git log --ignore-missing --format='%(trailers:key=Allow-Loss,valueonly,unfold)' HEAD "^$since" -- |
        sed -n 's/^./--allow-loss=&/p' > site.losses
    - mapfile -t losses < site.losses
    - kiln plan --require-clean "${losses[@]}" -o site.plan --format=html > plan.html
    - kiln show site.plan
  artifacts: { paths: [site.plan, site.losses, plan.html] }

apply:
  stage: apply
  rules:
    - <<: *merged
      when: manual # read the log of `plan`, then start this job
      allow_failure: false
  environment: production
  resource_group: production
  script:
    - mapfile -t losses < site.losses
    - kiln apply site.plan "${losses[@]}" --lock-timeout 10m

drift:
  stage: plan
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - |
      kiln plan --detailed-exitcode --format=markdown > plan.md && exit 0
      echo "$CI_JOB_URL" >> plan.md
      issues=projects/$CI_PROJECT_ID/issues
      open=$(glab api "$issues?state=opened&labels=drift" | jq '.[0].iid // empty')
      if [ -n "$open" ]; then
        glab api -X PUT "$issues/$open" -F description=@plan.md
      else
        glab api -X POST "$issues" -f title="OVN has drifted" -f labels=drift -F description=@plan.md
      fi
      exit 1
