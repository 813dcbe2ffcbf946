// Collects the nodes and edges of the application map, without duplicates. A node is an application: a consumer group, or a client without
// a group. An edge is a "use" of a topic by an application.
// Example: `getOrAddUse(getOrAddGroup('billing'), 'reads', 'orders')` returns the edge for "billing consumes orders". The caller then sets
// its rate and its lag.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { Application, ApplicationMap, TopicUse } from '../../contract/views/applications.ts'
import { clientName } from '../../diagnosis/libraries.ts'

/** A use that is still being filled in. */
export type MutableTopicUse = { -readonly [Name in keyof TopicUse]: TopicUse[Name] }
type ApplicationDraft = Omit<Application, 'clients'> & { readonly clients: Set<string> }

export class ApplicationMapBuilder {
  readonly #topics: ReadonlySet<string>
  readonly #applications = new Map<string, ApplicationDraft>()
  readonly #uses = new Map<string, MutableTopicUse>()

  constructor(topics: ReadonlySet<string>) {
    this.#topics = topics
  }

  getOrAddGroup(group: string): ApplicationDraft {
    return this.#getOrAddApplication('group', group)
  }

  getOrAddClient(client: ObservedClient): ApplicationDraft {
    const application = this.#getOrAddApplication('client', clientName(client))
    application.clients.add(client.key)
    return application
  }

  getOrAddUse({ id: application }: ApplicationDraft, does: MutableTopicUse['does'], topic: string): MutableTopicUse {
    const key = `${topic} ${does} ${application}`
    const use = this.#uses.get(key) ?? { application, topic, does, perSecond: null, total: null, idleSinceMs: null }
    this.#uses.set(key, use)
    return use
  }

  /** Returns the uses of the topics that were passed to the constructor, and the applications of those uses. */
  build(): Pick<ApplicationMap, 'applications' | 'uses'> {
    const uses = sortByKey(this.#uses).filter(use => this.#topics.has(use.topic))
    const usedApplicationIds = new Set(uses.map(use => use.application))
    const applications = sortByKey(this.#applications).filter(it => usedApplicationIds.has(it.id))
    return { applications: applications.map(it => ({ ...it, clients: [...it.clients].sort() })), uses }
  }

  #getOrAddApplication(kind: 'group' | 'client', name: string): ApplicationDraft {
    const id = `${kind} ${name}`
    const isGroup = kind === 'group'
    const application = this.#applications.get(id) ?? { id, name, isGroup, clients: new Set() }
    this.#applications.set(id, application)
    return application
  }
}

const sortByKey = <Value>(byKey: ReadonlyMap<string, Value>): Value[] =>
  [...byKey].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, value]) => value)
