// What each release stored opens whole.
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { projectFolder } from '../helpers/project/source-files.ts'
import { maskCustomers, openBundle, readBundle, rulesFiles } from './samples/bundle-sample.ts'
import { type Release, releases } from '../helpers/releases/frozen.ts'
import { type Installation, run, runCommand, serve } from '../helpers/releases/programs.ts'
import { readProjectSample } from './samples/project-sample.ts'
import { runScenario } from './samples/scenario-sample.ts'
import { readAuthority, readSecured } from './samples/secured-sample.ts'
import { readSample, readSnapshot } from './samples/stored-sample.ts'
import { userProject } from './user-project.ts'

const project = userProject()
const built: Installation = { ...project.brokerbench, folder: projectFolder }
afterAll(project.remove)

/** The group in the samples must not expire as the years go by. */
const forOldData = ['--registry-port', '0', '--override', 'offsets.retention.minutes=2000000000']
/** A certificate is replaced when it expires within a month. */
const renewalMs = 32 * 86_400_000

/** The first release listed these properties. They are still accepted, but as in Kafka not listed while they have their defaults. */
const unlisted =
  /^(cluster\.id|remote\.copy\.lag\..*|errors\.deadletterqueue\..*|.*\.throttled\.rate|replica\.alter\.log\.dirs\.io\..*)$/

const withoutUnlisted = (stored: object): object =>
  JSON.parse(JSON.stringify(stored, (key, value: unknown) => (unlisted.test(key) ? undefined : value))) as object

async function unpack({ folder }: Release, archive: string): Promise<string> {
  const data = mkdtempSync(join(project.folder, 'data '))
  await run('tar', ['-xzf', archive, '-C', data], { cwd: folder })
  return data
}

/** Reduces a masked customer to what does not depend on the choice of pseudonyms. */
function describeMasked(record: object): unknown {
  const { key, value, headers, partition, offset } = record as Record<'key' | 'value', string> & Record<string, unknown>
  const kept = JSON.stringify(JSON.parse(value), (name, it: unknown) => {
    if (it === key) return 'the key'
    return name === 'plan' || typeof it === 'object' ? it : typeof it
  })
  return { partition, offset, kept, headers: JSON.stringify(headers).replace(key, 'the key') }
}

/** After 6bd4add3, the pseudonym of a name with an accent gained one, and anonymizing began to shift timestamps by whole weeks. */
const withoutAccent = (record: object): object => JSON.parse(JSON.stringify(record).replace('é', '')) as object
const withinWeek = (record: object): object => ({
  ...record,
  timestamp: (record as { timestamp: number }).timestamp % 604_800_000,
})

/** After 17112001, the pseudonym of a hexadecimal id became hexadecimal too. */
const withoutTrace = (record: object): object => JSON.parse(JSON.stringify(record).replace(/"trace","\w+"/, '"trace"')) as object

/** The app renames a file that it cannot read, and continues without it. */
const listUnreadFiles = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(path => path.endsWith('.bad'))

/** Many releases have equal samples, which need to run only once. Returns the first of each. */
const distinctBy = <Sample>(samples: readonly Sample[], describeSample: (sample: Sample) => string): Sample[] =>
  samples.filter((sample, index) => samples.map(describeSample).indexOf(describeSample(sample)) === index)

const maskings = distinctBy(
  releases().flatMap(({ name, folder, masked, anonymized, 'kept-safe': keptSafe, joined }) =>
    (
      [
        [1, masked?.records],
        [2, anonymized],
        [3, keptSafe],
        ['joined', joined],
      ] as const
    ).flatMap(([version, records]) =>
      records ? [{ name, version, records, rules: readFileSync(join(folder, rulesFiles[version]), 'utf8') }] : [],
    ),
  ),
  ({ rules, records }) => rules + JSON.stringify(records.map(record => ({ ...record, timestamp: 0 }))),
)

/** Leaves out what an upgrade step has changed since the release. */
function toComparable({ name, version }: (typeof maskings)[number], record: object): unknown {
  // The pseudonyms of this release could be reversed, so later ones choose others. Their fields and partitions must not change.
  if (name === '717a54b6') return describeMasked(record)
  const timed = version === 2 || version === 3 ? withinWeek(record) : record
  if (name === '6bd4add3') return withoutAccent(timed)
  return name === '17112001' && version === 3 ? withoutTrace(timed) : timed
}

const scenarios = distinctBy(
  releases().flatMap(({ name, folder, verdict }) => (verdict ? [{ name, folder, verdict }] : [])),
  ({ folder, verdict }) => readFileSync(join(folder, 'scenarios', verdict.file), 'utf8'),
)

// A scenario mostly waits.
it.concurrent.for(scenarios)('a scenario file of $name passes --check, and has the same verdict', async ({ folder, verdict }) => {
  await runCommand(built, ['scenario', join(folder, 'scenarios', verdict.file), '--check'])
  expect(await runScenario(built, folder, verdict.file)).toEqual(verdict)
})

describe.for(releases())('what $manifest.version ($name) stored', release => {
  const { folder, stored, snapshot, bundle, masked, secured, project: projectSample } = release

  it(`the data directory opens whole${snapshot ? ', and its snapshot restores' : ''}`, async ({ onTestFinished }) => {
    const data = await unpack(release, 'data.tar.gz')
    const { ready, stop } = await serve(built, ['--data', data, ...forOldData])
    onTestFinished(stop)
    expect(await readSample(ready)).toMatchObject(withoutUnlisted(stored))
    if (snapshot) expect(await readSnapshot(built, data, ready)).toMatchObject(withoutUnlisted(snapshot))
    await stop()
    expect(listUnreadFiles(data)).toEqual([])
  })

  if (projectSample)
    it('the project opens whole, and seeds nothing twice', async () => {
      const unpacked = await unpack(release, 'project.tar.gz')
      expect(await readProjectSample(built, unpacked)).toMatchObject(projectSample)
      expect(listUnreadFiles(unpacked)).toEqual([])
    })

  if (bundle && masked)
    it('the bundle opens whole, and the masking rules give the same pseudonyms', async ({ onTestFinished }) => {
      const { ready, stop } = await openBundle(built, folder)
      onTestFinished(stop)
      expect(await readBundle(built, ready)).toMatchObject(withoutUnlisted(bundle))
      for (const masking of maskings.filter(({ name }) => name === release.name)) {
        const records = await maskCustomers(built, ready, folder, masked.secret, masking.version)
        expect(records.map(record => toComparable(masking, record))).toEqual(
          masking.records.map(record => toComparable(masking, record)),
        )
        expect(JSON.stringify(records)).not.toMatch(/C-1044|Lovelace|shop\.example|7946|1984-03-09|447\.9|Mill Lane|Ring twice/)
      }
    })

  if (secured)
    it('the secured directory keeps its records, passwords, ACLs and authority', async () => {
      const data = await unpack(release, 'secured.tar.gz')
      expect(await readSecured(built, data, secured.passwords)).toEqual(secured.contents)
      const isDue = Date.parse(new X509Certificate(secured.ca).validTo) < Date.now() + renewalMs
      if (!isDue) expect(readAuthority(data)).toBe(secured.ca)
    })
})
