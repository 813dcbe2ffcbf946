// The user can create a connection by pasting a client's configuration. An *address* is a setting such as `bootstrap.servers`.
// If two files are pasted one below the other, that setting occurs twice, and the second cluster could get the password of the first.
// So this module guesses where each file begins, and gives its settings a *section* of their own, as if it had an ini heading.
// Example: the four lines `bootstrap.servers=a:9092`, `password=x`, `bootstrap.servers=b:9092` and `password=y` become the sections
// `[a:9092]` and `[b:9092]`, with two settings each.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Setting } from './connection-draft.ts'
import { lookUpSetting } from './setting-names.ts'

/** Gives the settings of each pasted file a section that is named after its address, such as `[a:9092]`. */
export function separateRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] {
  const addresses = findRepeatedAddresses(settings)
  if (addresses === undefined) return settings
  const affectedSettings = settings.filter(it => it.section === addresses[0]?.section)
  const newSections = new Map<Setting, string>()
  for (const file of splitIntoFiles(affectedSettings, addresses))
    for (const setting of file.settings) newSections.set(setting, `[${file.address.value.trim()}]`)
  return settings.map(setting => {
    const section = newSections.get(setting)
    return section === undefined ? setting : { ...setting, section }
  })
}

/** Returns all occurrences of the first address setting that has different values within one section. */
function findRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] | undefined {
  const addresses = settings.filter(it => lookUpSetting(it)?.kind === 'address')
  const occurrences = groupedBy(addresses, ({ name, section, impliedPrefix }) => JSON.stringify([name, section, impliedPrefix]))
  return [...occurrences.values()].find(sameName => new Set(sameName.map(it => it.value.trim())).size > 1)
}

interface PastedFile {
  readonly address: Setting
  readonly settings: readonly Setting[]
}

/** Returns one file for each address. */
function splitIntoFiles(settings: readonly Setting[], addresses: readonly Setting[]): PastedFile[] {
  const files: PastedFile[] = []
  let start = 0
  for (const [index, address] of addresses.entries()) {
    const nextAddress = addresses[index + 1]
    const end = nextAddress === undefined ? settings.length : findNextFileStart(settings, start, address, nextAddress)
    files.push({ address, settings: settings.slice(start, end) })
    start = end
  }
  return files
}

/** A file has each name only once. So the next file begins at the first repeated name after `address`, or else at `nextAddress`. */
function findNextFileStart(settings: readonly Setting[], fileStart: number, address: Setting, nextAddress: Setting): number {
  const afterAddress = settings.indexOf(address) + 1
  const namesInFile = new Set(settings.slice(fileStart, afterAddress).map(it => it.name))
  let nextFileStart = afterAddress
  for (const { name } of settings.slice(afterAddress, settings.indexOf(nextAddress))) {
    if (namesInFile.has(name)) break
    namesInFile.add(name)
    nextFileStart += 1
  }
  // A paragraph is a run of lines with no empty line or comment between them. A file rarely begins in the middle of one, so the
  // boundary moves back to the paragraph's start. It must not move back past this file's address.
  const paragraphStart = findParagraphStart(settings, nextFileStart)
  return paragraphStart >= afterAddress ? paragraphStart : nextFileStart
}

function findParagraphStart(settings: readonly Setting[], index: number): number {
  const paragraphId = settings[index]?.paragraphId
  return paragraphId === undefined ? index : settings.findIndex(it => it.paragraphId === paragraphId)
}
