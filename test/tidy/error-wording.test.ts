import { expect, it } from 'vitest'
import { sourceFiles } from '../helpers/project/source-files.ts'

const findLines = (folders: readonly string[], pattern: RegExp) =>
  sourceFiles(folders).flatMap(({ path, text }) =>
    pattern.test(text)
      ? text.split('\n').flatMap(line => (pattern.test(line) && !/^\s*(\/?\*|\/\/)/.test(line) ? [{ path, line }] : []))
      : [],
  )

/** A flag inside a sentence. One that is a string of its own is an argument, or a CSS variable. */
const flagInSentence = /(?<=[\w,.:;}] [(“]?)--[a-z][a-z-]+(?![\w=-]|\.\w)|(?<=['`])--[a-z][a-z-]+(?=,? [a-z$])/

const beforeWindow = 'reported before a window opens'
const noControl = 'only a flag can change it'
const onlyCommands = 'only a command gets there'
const shownCommand = 'a whole command, shown to be copied'

/** The folders, files, and flags in a file, that may name a flag, each with the reason why no control could be named instead. */
const exceptions: Readonly<Record<string, string>> = {
  'broker-core/broker/security/scram-argument.ts': onlyCommands,
  'broker-core/client/properties/share-properties.ts': shownCommand,
  'broker-core/traffic/proxy/own-ports.ts': onlyCommands,
  'src-main/admin/brokers/server-properties.ts --override': noControl,
  'src-main/api/handlers/search-handlers.ts --offsets': onlyCommands,
  'src-main/base/process/': 'flags of V8',
  'src-main/chaos/scenarios/application/': onlyCommands,
  'src-main/chaos/scenarios/baseline/': onlyCommands,
  'src-main/chaos/scenarios/verdicts/judge-flow.ts --link': onlyCommands,
  'src-main/cli/': onlyCommands,
  'src-main/contract/calls/snapshots.ts --replace': onlyCommands,
  'src-main/desktop/desktop-app.ts --file': beforeWindow,
  'src-main/desktop/launch-request.ts': beforeWindow,
  'src-main/desktop/menu-actions.ts --help': shownCommand,
  'src-main/diagnosis/clients/streams-groups.ts --delete': shownCommand,
  'src-main/diagnosis/groups/blocking-transactions.ts': shownCommand,
  'src-main/entry-points/': onlyCommands,
  'src-main/library/': onlyCommands,
  'src-main/local-cluster/containers/host-containers.ts --secure-name': beforeWindow,
  'src-main/local-cluster/data/data-directory.ts': beforeWindow,
  'src-main/local-cluster/data/repair-broker-directory.ts --data': noControl,
  'src-main/local-cluster/open-local-cluster.ts': beforeWindow,
  'src-main/local-cluster/port-choice.ts --port': noControl,
  'src-main/local-cluster/security/secure-directory.ts --override': noControl,
  'src-main/local-cluster/server-properties.ts --override': noControl,
  'src-main/local-cluster/snapshots/saved-snapshots.ts --data': shownCommand,
  'src-main/local-cluster/to-kafka/': onlyCommands,
  'src-main/masking/masking-checks.ts': onlyCommands,
  'src-main/records/browse/poison-watch.ts --query': onlyCommands,
  'src-main/records/reading/partition-gaps.ts': shownCommand,
  'src-main/settings/json-file.ts --data': noControl,
  'src-main/settings/project/': beforeWindow,
  'src-main/setup/': beforeWindow,
  'src-main/shared/wording/connection-commands.ts': shownCommand,
  'src-main/shared/wording/mask-report.ts --mask': onlyCommands,
  'src-main/startup/': beforeWindow,
  'src-main/transfer/browse/': onlyCommands,
  'src-main/transfer/import/pipe-reader.ts': onlyCommands,
  'src-main/transfer/import/decoded-export.ts --editable': noControl,
  'src-renderer/features/access/acls/acl-format.ts': shownCommand,
  'src-renderer/features/access/commands.ts': shownCommand,
  'src-renderer/features/access/use-access.ts': shownCommand,
  'src-renderer/features/schemas/texts.ts --registry-port': noControl,
  'src-renderer/features/settings/texts.ts --override': noControl,
  'src-renderer/features/settings/texts.ts --registry-port': noControl,
}

const flags = findLines(['broker-core', 'src-main', 'src-renderer'], flagInSentence).flatMap(({ path, line }) =>
  [...line.matchAll(new RegExp(flagInSentence, 'g'))].map(([flag]) => `${path} ${flag}`),
)

it.each([
  ["'Add one in the connection settings, or with --registry.'", true],
  ['`name the address for containers (--containers-address)`', true],
  ["'--wait gives it more time'", true],
  ["context.fillStyle = colour('--line')", false],
  ['`1px solid var(--line)`', false],
])('%s names a flag in a sentence: %s', (line, expected) => {
  expect(flagInSentence.test(line)).toBe(expected)
})

it('a text that can reach the UI names a control, and not a flag', () => {
  expect([...new Set(flags)].filter(flag => !Object.keys(exceptions).some(it => flag.startsWith(it)))).toEqual([])
})

it('every exception is still needed', () => {
  expect(Object.keys(exceptions).filter(it => !flags.some(flag => flag.startsWith(it)))).toEqual([])
})

/** A hint in one template or list with the message, or a toast that drops it. */
const ownJoining =
  /(?:message|problem)\b.*(?: \$\{|\} \{)(?:\w+\??\.)*hint\b(?!\.)|message`?\b[^{}]*, (?:\w+\??\.)*hint\]|[fF]ailure\??\.hint\b.*`|detail: (?:failureOf\(\w+\)|(?:\w+\.)*failure\??)\.message/

it.each([
  ['`${message} ${hint}`', true],
  ["[failure.message, failure.hint].filter(Boolean).join(' ')", true],
  ['{failure.hint !== undefined && ` ${failure.hint}`}', true],
  ['showToast({ title, detail: failureOf(error).message })', true],
  ['describeFailure({ message: problem, hint })', false],
])('%s joins or drops a hint by itself: %s', (line, expected) => {
  expect(ownJoining.test(line)).toBe(expected)
})

it('a message and its hint are joined by failure-text.ts, unless each gets a line of its own', () => {
  const joined = findLines(['src-main', 'src-renderer'], ownJoining).filter(({ line }) => !line.includes(String.raw`join('\n')`))
  expect(joined).toEqual([])
})
