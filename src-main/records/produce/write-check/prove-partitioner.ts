import {
  detectPartitioner,
  fitsPartitioner,
  guessPartitioner,
  type HashedKey,
  oddsForProof,
  type PartitionerEvidence,
  type PartitionerName,
} from '../../../../broker-core/kafka/records/key-partitioners.ts'
import { partitionerIds } from '../../../contract/partitioners.ts'

const strayShareMax = 0.1
const oddsDespiteStrays = 1_000_000

/**
 * Like `detectPartitioner`, but tolerates a few stray keys, such as those sent by hand with another tool.
 * Masking must not use this, because its pseudonyms would change.
 */
export function provePartitioner(
  keys: readonly HashedKey[],
  partitionCount: number,
): PartitionerEvidence & { readonly strayKeys: number } {
  const evidence = { ...detectPartitioner(keys, partitionCount), strayKeys: 0 }
  if (evidence.possible.length > 0) return evidence
  const [proof, rival] = partitionerIds.flatMap(name => {
    const strays = keys.filter(key => !fitsPartitioner(key, name, partitionCount))
    if (strays.length > keys.length * strayShareMax) return []
    const matches = keys.filter(key => fitsPartitioner(key, name, partitionCount))
    const isBeyondChance = computeLogOdds(keys.length, strays.length, 1 / partitionCount) >= Math.log(oddsDespiteStrays)
    const hasOtherProducer = (guessPartitioner(strays, partitionCount) ?? 'murmur2') !== 'murmur2'
    const isProven = isBeyondChance && !hasOtherProducer && detectPartitioner(matches, partitionCount).proven === name
    return isProven ? [{ proven: name, strayKeys: new Set(strays.map(key => key.hashes.murmur2)).size }] : []
  })
  return rival === undefined ? { ...evidence, ...proof } : evidence
}

/** Returns the partitioners that together explain the keys beyond chance, the most common one first. Empty unless there are several. */
export function findMixedPartitioners(keys: readonly HashedKey[], partitionCount: number): PartitionerName[] {
  const names: PartitionerName[] = []
  let strays = keys
  while (strays.length > keys.length * strayShareMax) {
    const options = partitionerIds.map(name => ({
      name,
      rest: strays.filter(key => !fitsPartitioner(key, name, partitionCount)),
    }))
    const best = options.reduce((a, b) => (b.rest.length < a.rest.length ? b : a))
    if (best.rest.length === strays.length) return []
    names.push(best.name)
    strays = best.rest
  }
  const chanceOfFit = 1 - (1 - 1 / partitionCount) ** names.length
  return names.length > 1 && computeLogOdds(keys.length, strays.length, chanceOfFit) >= Math.log(oddsForProof) ? names : []
}

/** The odds against so many keys fitting by chance. Any keys could have been the strays, so it divides by the binomial coefficient. */
function computeLogOdds(keyCount: number, strayCount: number, chanceOfFit: number): number {
  let logOdds = (strayCount - keyCount) * Math.log(chanceOfFit)
  for (let index = 0; index < strayCount; index++) logOdds -= Math.log((keyCount - index) / (index + 1))
  return logOdds
}
