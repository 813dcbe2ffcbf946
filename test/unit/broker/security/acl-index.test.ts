import { expect, it } from 'vitest'
import { AclIndex, type AclVerdict } from '../../../../broker-core/broker/security/acl-index.ts'
import type { Acl } from '../../../../broker-core/kafka/model/acls.ts'
import { seededRandom } from '../../../helpers/simulation/sim-random.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

const names = ['a', 'ab', 'abc', 'b', 'ba', '*']
const principals = ['User:x', 'User:y', 'User:*']
const hosts = ['*', '10.0.0.1', '10.0.0.2']
const ranges: Readonly<Record<string, readonly string[]>> = {
  '10.0.0.1': ['10.0.0.0/31', '10.0.0.0/8'],
  '10.0.0.2': ['10.0.0.0/8'],
}
const operations = [2, 3, 4, 6, 7, 8, 10, 11]
const implied: Readonly<Record<number, readonly number[]>> = { 8: [3, 4, 6, 7], 10: [11] }

/** Looks at every entry, as the rules are written (SEC-10 to SEC-12). */
function naive(entries: readonly Acl[], principal: string, host: string, wanted: number, name: string): AclVerdict {
  const applies = entries.filter(({ patternType, resourceName }) =>
    patternType === 4 ? name.startsWith(resourceName) : resourceName === name || resourceName === '*',
  )
  const fitting = applies.filter(
    entry =>
      [principal, 'User:*'].includes(entry.principal) &&
      ['*', host, ...(ranges[host] ?? [])].includes(entry.host) &&
      (entry.operation === 2 ||
        entry.operation === wanted ||
        (entry.permissionType === 3 && implied[wanted]?.includes(entry.operation) === true)),
  )
  if (applies.length === 0) return 'no-entries'
  if (fitting.some(entry => entry.permissionType === 2)) return 'denied'
  return fitting.length > 0 ? 'allowed' : 'no-match'
}

it('SEC-10 to SEC-12: decides like a search through all entries', () => {
  const random = seededRandom(30)
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.fraction() * items.length)] as T
  const seen = new Set<AclVerdict>()
  for (let round = 0; round < bulk(100, 300); round++) {
    const entries = Array.from({ length: Math.floor(random.fraction() * 6) }, (): Acl => {
      const patternType = pick([3, 4])
      return {
        resourceType: 2,
        patternType,
        resourceName: pick(patternType === 3 ? names : names.slice(0, -1)),
        principal: pick(principals),
        host: pick([...hosts, '10.0.0.0/31', '10.0.0.0/8', '::/0']),
        operation: pick(operations),
        permissionType: pick([2, 3, 3]),
      }
    })
    const index = new AclIndex(entries)
    for (let question = 0; question < 20; question++) {
      const [principal, host, wanted, name] = [
        pick(principals.slice(0, 2)),
        pick(hosts.slice(1)),
        pick(operations.slice(1)),
        pick(names.slice(0, -1)),
      ]
      const verdict = index.verdict({ principal, host }, wanted, 2, name)
      expect(verdict, JSON.stringify({ entries, principal, host, wanted, name })).toBe(
        naive(entries, principal, host, wanted, name),
      )
      expect(index.verdict({ principal, host }, wanted, 3, name)).toBe('no-entries')
      seen.add(verdict)
    }
  }
  expect(seen.size).toBe(4)
})
