import { X509Certificate } from 'node:crypto'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { run, serve, type Installation } from './programs.ts'
import type { UserProject } from './user-project.ts'
import { maskCustomers, openBundle, readBundle } from './bundle-sample.ts'
import type { Release } from './frozen.ts'
import { readProjectSample } from './project-sample.ts'
import { readAuthority, readSecured } from './secured-sample.ts'
import { readSample, readSnapshot } from './stored-sample.ts'

/** The group in the samples must not expire as the years go by. */
const forOldData = ['--registry-port', '0', '--override', 'offsets.retention.minutes=2000000000']
/** A certificate is replaced when it expires within a month. */
const renewalMs = 32 * 86_400_000

/** The first release listed these properties. They are still accepted, but as in Kafka not listed while they have their defaults. */
const unlisted =
  /^(cluster\.id|remote\.copy\.lag\..*|errors\.deadletterqueue\..*|.*\.throttled\.rate|replica\.alter\.log\.dirs\.io\..*)$/

const withoutUnlisted = (stored: object): object =>
  JSON.parse(JSON.stringify(stored, (key, value: unknown) => (unlisted.test(key) ? undefined : value))) as object

async function unpack(project: UserProject, { folder }: Release, archive: string): Promise<string> {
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

/** Declares the tests of a release's data directory, snapshot, project, bundle and masking file. */
export function storedDataOpens(project: UserProject, release: Release, node: () => string): void {
  const { name, folder, stored, snapshot, bundle, masked, anonymized, project: projectSample } = release
  const installation = (): Installation => ({ ...project.brokerbench, node: node() })
  // The pseudonyms of this release could be reversed, so later ones choose others. Their fields and partitions must not change.
  const hasOtherPseudonyms = name === '717a54b6'
  const asReleased = (record: object): object => (name === '6bd4add3' ? withoutAccent(record) : record)

  it(`the data directory of ${name} opens whole${snapshot ? ', and its snapshot restores' : ''}`, async () => {
    const data = await unpack(project, release, 'data.tar.gz')
    const { ready, stop } = await serve(installation(), ['--data', data, ...forOldData])
    onTestFinished(stop)
    expect(await readSample(ready)).toMatchObject(withoutUnlisted(stored))
    if (snapshot) expect(await readSnapshot(installation(), data, ready)).toMatchObject(withoutUnlisted(snapshot))
  })

  if (projectSample)
    it(`the project of ${name} opens whole, and seeds nothing twice`, async () => {
      const unpacked = await unpack(project, release, 'project.tar.gz')
      expect(await readProjectSample(installation(), unpacked)).toMatchObject(projectSample)
    })

  if (bundle && masked)
    it(`the bundle of ${name} opens whole, and its masking rules ${hasOtherPseudonyms ? 'mask the same fields' : 'give the same pseudonyms'}`, async () => {
      const { ready, stop } = await openBundle(installation(), folder)
      onTestFinished(stop)
      expect(await readBundle(installation(), ready)).toMatchObject(withoutUnlisted(bundle))
      const records = await maskCustomers(installation(), ready, folder, masked.secret, 1)
      if (hasOtherPseudonyms) expect(records.map(describeMasked)).toEqual(masked.records.map(describeMasked))
      else expect(records.map(asReleased)).toEqual(masked.records)
      expect(JSON.stringify(records)).not.toMatch(/C-1044|Lovelace|shop\.example|7946|1984-03-09|447\.9|Mill Lane|Ring twice/)
      if (anonymized === undefined) return
      const shifted = await maskCustomers(installation(), ready, folder, masked.secret, 2)
      expect(shifted.map(asReleased).map(withinWeek)).toEqual(anonymized.map(withinWeek))
    })
}

export function securedDataOpens(project: UserProject, release: Release): void {
  const { name, secured } = release
  if (secured === undefined) return
  it(`the secured directory of ${name} keeps its records, passwords, ACLs and authority`, async () => {
    const data = await unpack(project, release, 'secured.tar.gz')
    expect(await readSecured(project.brokerbench, data, secured.passwords)).toEqual(secured.contents)
    const isDue = Date.parse(new X509Certificate(secured.ca).validTo) < Date.now() + renewalMs
    if (!isDue) expect(readAuthority(data)).toBe(secured.ca)
  })
}
