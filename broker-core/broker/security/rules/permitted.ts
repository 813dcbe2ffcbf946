import type { MetadataImage } from '../../controller/image.ts'
import type { Handler } from '../../server/handler.ts'
import { clusterRules } from './cluster.ts'
import { dataRules } from './data.ts'
import { groupRules } from './groups.ts'
import { nodeRules } from './nodes.ts'
import type { PermissionRule } from './rule.ts'
import { topicRules } from './topics.ts'
import { transactionRules } from './transactions.ts'

const byKey = (rules: readonly PermissionRule[]): ReadonlyMap<number, PermissionRule> =>
  new Map(rules.map(rule => [rule.key, rule]))

const ofClients = byKey([...dataRules, ...groupRules, ...transactionRules, ...topicRules, ...clusterRules])
const ofNodes = byKey([...nodeRules, ...topicRules, ...clusterRules])

/** SEC-13: adds to each handler what its API needs permission for. Handlers in `decidedElsewhere` pass their request on to a node that does. */
export function permitted(
  handlers: readonly Handler[],
  listener: 'broker' | 'controller',
  image: () => MetadataImage,
  decidedElsewhere: ReadonlySet<number> = new Set(),
): Handler[] {
  const rules = listener === 'broker' ? ofClients : ofNodes
  return handlers.map(handler => {
    const rule = decidedElsewhere.has(handler.api.key) ? undefined : rules.get(handler.api.key)
    return rule === undefined ? handler : rule.secure(handler, image)
  })
}
