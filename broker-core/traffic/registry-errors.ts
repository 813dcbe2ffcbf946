import { ActivityTable, truncateText } from './activity-table.ts'
import { type Count, type Scope, Tally } from './tally.ts'

/** A request of an application to the schema registry. The path has no query. */
export interface RegistryCall {
  readonly method: string
  readonly path: string
}

/** One error that the registry returned for one path. */
export interface RegistryFailure extends RegistryCall {
  /** The `error_code` of the response. */
  readonly code: number
  readonly message: string
  readonly count: Count
}

interface FailureRow {
  failure: Omit<RegistryFailure, 'count'>
  readonly tally: Tally
  lastMs: number
}

const rowsMax = 200
/** Conflicts (409…) and invalid schemas (422…) stay listed after a success on the same path, which may have been for another schema. */
const isLasting = (code: number): boolean => /^(409|422)/.test(String(code))

/** Tracks the errors that applications receive from the local schema registry. */
export class RegistryErrorTracker {
  /** One row for each method, error code and path. The least recently used rows are evicted. */
  readonly table = new ActivityTable<FailureRow>(rowsMax)
  /** Whether any application has fetched a schema by its id. Clearing the table keeps this, because deserializers cache schemas. */
  hasServedIds = false

  failed({ method, path }: RegistryCall, code: number, message: string, nowMs: number): void {
    const failure = { method, path: truncateText(path), code, message: truncateText(message) }
    const key = `${method} ${code} ${failure.path}`
    const row = this.table.get(key) ?? this.table.add(key, { failure, tally: new Tally(), lastMs: nowMs })
    row.tally.add(nowMs)
    Object.assign(row, { failure, lastMs: nowMs })
  }

  /**
   * Forgets the errors that this successful call has resolved. Some errors are a normal step: clients look a subject up before they
   * register it, and some send credentials only after a 401.
   */
  succeeded({ method, path }: RegistryCall): void {
    this.hasServedIds ||= /\/schemas\/(ids|guids)\//.test(path)
    // Registering a schema with `/subjects/orders/versions` resolves the errors of `/subjects/orders` and all paths below it.
    const isRegistration = method === 'POST' && path.endsWith('/versions')
    const subjectPath = isRegistration ? path.slice(0, -'versions'.length) : undefined
    // The second argument is the current time, which the scope `all` doesn't need.
    for (const { failure } of this.table.rows('all', 0)) {
      const isAboutRegisteredSubject = subjectPath !== undefined && `${failure.path}/`.startsWith(subjectPath)
      const isResolved = failure.path === path || isAboutRegisteredSubject
      if (isResolved && !isLasting(failure.code)) this.table.delete(`${failure.method} ${failure.code} ${failure.path}`)
    }
  }

  /** Lists all errors or only the recent ones, depending on `scope`. The counts are always totals. */
  activity(scope: Scope, nowMs: number): RegistryFailure[] {
    return this.table.rows(scope, nowMs).map(({ failure, tally }) => ({ ...failure, count: tally.count('all', nowMs) }))
  }
}
