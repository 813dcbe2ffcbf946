import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Setting } from './connection-draft.ts'
import { lookUpSetting } from './setting-names.ts'

/**
 * Handles two files that were pasted one below the other, so that the same address setting occurs twice. Gives the settings of
 * each file a section that is named after its address, such as `[a:9092]`. Otherwise the second cluster would get the password
 * of the first.
 */
export function separateRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] {
  const addresses = findRepeatedAddresses(settings)
  if (addresses === undefined) return settings
  const sectionSettings = settings.filter(it => it.section === addresses[0]?.section)
  const newSections = new Map<Setting, string>()
  let start = 0
  for (const [index, address] of addresses.entries()) {
    const nextAddress = addresses[index + 1]
    const end = nextAddress === undefined ? sectionSettings.length : findFileEnd(sectionSettings, start, address, nextAddress)
    for (const setting of sectionSettings.slice(start, end)) newSections.set(setting, `[${address.value.trim()}]`)
    start = end
  }
  return settings.map(setting => {
    const section = newSections.get(setting)
    return section === undefined ? setting : { ...setting, section }
  })
}

/** Returns all occurrences of the first address setting that has different values within one section. */
function findRepeatedAddresses(settings: readonly Setting[]): readonly Setting[] | undefined {
  const addresses = settings.filter(it => lookUpSetting(it)?.kind === 'address')
  const occurrences = groupedBy(addresses, ({ name, section, subject }) => JSON.stringify([name, section, subject]))
  return [...occurrences.values()].find(sameName => new Set(sameName.map(it => it.value.trim())).size > 1)
}

/** Returns the index at which the next file begins: where a name first repeats after `address`, or else at `nextAddress`. */
function findFileEnd(settings: readonly Setting[], start: number, address: Setting, nextAddress: Setting): number {
  const addressIndex = settings.indexOf(address)
  const seenNames = new Set(settings.slice(start, addressIndex + 1).map(it => it.name))
  let end = addressIndex + 1
  for (const { name } of settings.slice(end, settings.indexOf(nextAddress))) {
    if (seenNames.has(name)) break
    seenNames.add(name)
    end += 1
  }
  // A file rarely begins in the middle of a paragraph, so the whole paragraph moves to the next file, unless it contains `address`.
  const paragraphStart = findParagraphStart(settings, end)
  return paragraphStart > addressIndex ? paragraphStart : end
}

/** A paragraph is a run of lines with no empty line or comment between them. */
function findParagraphStart(settings: readonly Setting[], index: number): number {
  const paragraphId = settings[index]?.paragraphId
  return paragraphId === undefined ? index : settings.findIndex(it => it.paragraphId === paragraphId)
}
