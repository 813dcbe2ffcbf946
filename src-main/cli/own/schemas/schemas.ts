import { readOnlyError } from '../../../../broker-core/client/write-guard.ts'
import { closest } from '../../../../broker-core/kafka/base/closest-name.ts'
import { refused, toFailure } from '../../../base/failures.ts'
import { OutputClosed } from '../../../base/process/output-closed.ts'
import type { RegisteredVersion, SubjectList } from '../../../contract/views/registry.ts'
import { formatSchema } from '../../../formats/outline/schema-fields.ts'
import { createGap } from '../../../shared/gaps.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { openRegistryApi, type RegistryApi } from '../../connection/command-api.ts'
import { type CommandContext, defineCommand } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, repeatableOption, text, typedInteger } from '../../shell/options.ts'
import { type Draft, findLatestVersion, isPending, type Plan, planRegistration, toStoredReference } from './plan-registration.ts'
import {
  createReport,
  formatCompatible,
  formatFailure,
  formatReference,
  formatRegisteredAs,
  listFailures,
} from './plan-report.ts'
import { readSchemaFile } from './schema-file.ts'

const options = {
  version: typedInteger('N', 'with get: the version to print (default: the latest)'),
  reference: repeatableOption('NAME=SUBJECT', 'the subject of an import, named type or $ref of the file; can be repeated'),
  normalize: flag('with check and register: normalize the schemas, for serializers with normalize.schemas=true'),
  registry: text('URL', "address of a schema registry (default: the cluster's)"),
}

type Context = CommandContext<typeof options>

const rejectedStatus = 1
const errorStatus = 2
const noSubjectStatus = 3

const actions = {
  list: { words: [], run: list },
  get: { words: ['SUBJECT'], run: get },
  check: { words: ['SUBJECT', 'FILE'], run: check },
  register: { words: ['SUBJECT', 'FILE'], run: register },
}

export const schemas = defineCommand({
  summary: 'Lists, prints, checks and registers the schemas of a registry. A file is .avsc, .proto or .json.',
  options,
  actions: {
    list: 'the subjects',
    get: 'SUBJECT: print its schema',
    check: 'SUBJECT FILE: exit with 0 if compatible, 1 if not, 2 if it could not be checked, 3 if there is no such subject',
    register: 'SUBJECT FILE: add a version, and first those of the files that it refers to',
  },
  examples: [
    'get orders-value > order.avsc',
    'check orders-value order.avsc -c staging',
    'register orders-value order.proto --registry http://localhost:8081',
  ],
  errorStatus,
  usageStatus: errorStatus,
  onlyReads: ({ rest }) => rest[0] !== 'register',
  async run(context) {
    const { given, rest } = context
    const [name = '', ...words] = rest
    if (!Object.hasOwn(actions, name)) throw new UsageFailure(`choose one of ${Object.keys(actions).join(', ')}`)
    const action = actions[name as keyof typeof actions]
    if (words.length !== action.words.length || words.includes(''))
      throw new UsageFailure(`write schemas ${[name, ...action.words].join(' ')}`)
    if (given.version !== undefined && name !== 'get') throw new UsageFailure('--version is only valid with get')
    if (given.reference.length > 0 && words.length < 2)
      throw new UsageFailure('--reference is only valid with check and register')
    if (given.normalize && words.length < 2) throw new UsageFailure('--normalize is only valid with check and register')
    const [subject = '', file = ''] = words
    return await action.run(context, subject, file)
  },
})

async function print({ given, io }: Context, json: object, lines: readonly string[]): Promise<void> {
  await io.write(joinLines(given.json ? [JSON.stringify(json)] : lines))
}

async function fetchSubjects(registry: RegistryApi): Promise<SubjectList> {
  const subjects = await registry.call('registry.list', {})
  if (subjects === null) throw new CommandFailure('The schema registry has been removed from the connection.')
  return subjects
}

async function list(context: Context): Promise<void> {
  const { url, level, subjects, truncation } = await fetchSubjects(await openRegistryApi(context))
  if (truncation !== undefined)
    context.reportCoverage({ gaps: [createGap('limit', { detail: `the list of subjects lacks ${truncation}` })] })
  const names = subjects.map(it => it.subject)
  if (names.length === 0 && !context.given.json) context.io.printError(`The registry at ${url} has no subjects.`)
  await print(context, { registry: url, level, subjects: names }, names)
}

async function describeMissingSubject(registry: RegistryApi, subject: string): Promise<string> {
  // A user may be allowed to read subjects, but not to list them.
  const known = await fetchSubjects(registry).catch(() => undefined)
  const similar = closest(subject, known?.subjects.map(it => it.subject) ?? [])
  return `The registry at ${registry.url} has no subject ${subject}.${similar === undefined ? '' : ` Did you mean ${similar}?`}`
}

async function get(context: Context, subject: string): Promise<void> {
  const { given, io } = context
  if ((given.version ?? 1) < 1) throw new UsageFailure('--version must be at least 1')
  const registry = await openRegistryApi(context)
  const latest = await findLatestVersion(registry, subject)
  if (latest === undefined)
    throw new CommandFailure(withoutControls(await describeMissingSubject(registry, subject)), noSubjectStatus)
  const { version, id, type, schema, references } = await registry.call('registry.version', {
    subject,
    version: given.version ?? latest,
  })
  // This is the format of the registry's own response, which `check`, `register` and the schema folder read.
  const response = {
    subject,
    version,
    id,
    schemaType: type,
    schema,
    references: references.map(it => toStoredReference(subject, it)),
  }
  if (given.json) return await print(context, response, [])
  for (const reference of references) io.printError(formatReference({ ...reference, file: null }))
  const text = formatSchema(type, schema)
    .trimEnd()
    .replace(/[^\t\r\n]+/g, withoutControls)
  // As bytes, a schema keeps its Windows line ends.
  await io.write(Buffer.from(`${text}\n`))
}

async function plan(context: Context, registry: RegistryApi, subject: string, file: string): Promise<Plan> {
  const chosenSubjects = new Map(context.given.reference.map(parseReference))
  const request = { subject, source: readSchemaFile(file, context.io), chosenSubjects, isNormalized: context.given.normalize }
  return await planRegistration(registry, request, context.io)
}

function parseReference(argument: string): [name: string, subject: string] {
  const [, name, subject] = /^([^=]+)=(.+)$/.exec(argument) ?? []
  if (name === undefined || subject === undefined)
    throw new UsageFailure(`--reference must be NAME=SUBJECT, not ${JSON.stringify(argument)}`)
  return [name, subject]
}

async function check(context: Context, subject: string, file: string): Promise<number> {
  const registry = await openRegistryApi(context)
  const planned = await plan(context, registry, subject, file)
  const failures = listFailures(planned, 'check')
  const report = createReport(planned, failures)
  const { state, version, latestVersion, references } = report
  const lines = failures.flatMap(formatFailure)
  if (state === 'no-subject') lines.push(await describeMissingSubject(registry, subject), `${file} is valid as a first version.`)
  if (state === 'compatible' && version !== latestVersion) lines.push(formatCompatible(report))
  if (version !== null) lines.push(formatRegisteredAs(report))
  lines.push(...references.map(formatReference))
  if (state === 'compatible' && references.some(it => it.version === null))
    lines.push("The registry cannot check a schema whose references it lacks, so Brokerbench's own rules were applied.")
  // The verdict stands even if nobody reads the output, as with `| head`.
  await print(context, report, lines).catch(ignoreClosedOutput)
  return { compatible: 0, incompatible: rejectedStatus, invalid: rejectedStatus, 'no-subject': noSubjectStatus }[state]
}

function ignoreClosedOutput(error: unknown): void {
  if (!(error instanceof OutputClosed)) throw error
}

async function register(context: Context, subject: string, file: string): Promise<number> {
  const registry = await openRegistryApi(context)
  // The write guard would reject it too, but only after the user has corrected the schema.
  if (registry.readOnlyName !== undefined) throw readOnlyError(registry.readOnlyName)
  const planned = await plan(context, registry, subject, file)
  const failures = listFailures(planned, 'register')
  if (failures.length > 0) {
    const lines = [...failures.flatMap(formatFailure), 'Nothing was registered.']
    await print(context, { ...createReport(planned, failures), registered: [] }, lines).catch(ignoreClosedOutput)
    return rejectedStatus
  }
  const registered = await registerDrafts(registry, planned.drafts.filter(isPending), context.given.normalize)
  const report = createReport(planned, [], new Map(registered.map(it => [it.draft, it.version])))
  const isUnchanged = (reference: { subject: string }) => !registered.some(it => it.draft.subject === reference.subject)
  await print(
    context,
    { ...report, registered: registered.map(({ draft, version, id }) => ({ subject: draft.subject, version, id })) },
    [
      ...report.references.filter(isUnchanged).map(formatReference),
      ...registered.map(it => formatRegistration(it, registry)),
      ...(isPending(planned.main) ? [] : [`${formatRegisteredAs(report)} Nothing was registered.`]),
    ],
  )
  return 0
}

type Registration = RegisteredVersion & { readonly draft: Draft }

/** A registry has no transactions, and deleting would break whoever has used a new version meanwhile. So a failure names what remains. */
async function registerDrafts(registry: RegistryApi, drafts: readonly Draft[], isNormalized: boolean): Promise<Registration[]> {
  const registered: Registration[] = []
  for (const draft of drafts) {
    const { subject, source, links } = draft
    try {
      const references = links.map(link => {
        const version = link.version ?? registered.find(it => it.draft === link.draft)?.version
        if (!version) throw refused(`the registry does not report the new version of ${link.subject}`)
        return toStoredReference(subject, { ...link, version })
      })
      const request = { subject, type: source.type, schema: source.text, references, isNormalized }
      registered.push({ ...(await registry.call('registry.register', request)), draft })
    } catch (error) {
      if (registered.length === 0) throw error
      const notes = [
        ...registered.map(it => withoutControls(formatRegistration(it, registry))),
        'Those versions remain, and another run will not add them twice.',
      ]
      throw new CommandFailure(withoutControls(`${source.label}: ${toFailure(error).message}`), undefined, notes)
    }
  }
  return registered
}

function formatRegistration({ draft, version, id }: Registration, { url }: RegistryApi): string {
  const subject = draft.latest === undefined ? `the new subject ${draft.subject}` : draft.subject
  return `Registered ${draft.source.label} as ${version === null ? 'a version' : `version ${version}`} of ${subject}, with the id ${id}, at ${url}.`
}
