// Links from findings (diagnosed issues) and errors to the pages of the manual that explain them.
import type { Failure } from '../../contract/failure.ts'

/** The folder of the built manual, within that of the built UI. The links below are relative to it. */
export const manualFolder = 'manual'
export const manualIndex = 'index.html'

/** The manual has a table of all findings, in which each row has such an anchor. */
export const linkToFinding = (id: string): string => `reference/findings.html#finding-${id}`

/** The command that opens a page, or a finding's section, from a terminal. */
export const formatManualCommand = (topic: string): string => `brokerbench help manual ${topic}`

const troubleshooting = 'getting-started/troubleshooting.html'

/** The keys are error codes, or their more specific reasons. Other errors, such as invalid input, are explained by their message alone. */
export const failureLinks: Readonly<Partial<Record<Failure['code'] | NonNullable<Failure['reason']>, string>>> = {
  PORT_UNAVAILABLE: `${troubleshooting}#it-does-not-install-or-start`,
  UNREACHABLE: `${troubleshooting}#a-client-cannot-connect`,
  DISCONNECTED: `${troubleshooting}#there-is-no-window-or-it-is-empty`,
  READ_ONLY: 'guides/connections.html',
  TARGET_TOPIC_MISSING: 'guides/moving-data.html',
  RECORDS_REJECTED: 'guides/moving-data.html',
  SCHEMAS_UNAVAILABLE: 'guides/moving-data.html',
}

export const linkToFailure = ({ code, reason }: Pick<Failure, 'code' | 'reason'>): string | undefined =>
  (reason === undefined ? undefined : failureLinks[reason]) ?? failureLinks[code]

/** The command that opens the page about a failure, if there is one. */
export function formatFailureCommand(failure: Pick<Failure, 'code' | 'reason'>): string | undefined {
  const page = linkToFailure(failure)?.match(/(?<page>[^/]+)\.html/)?.groups?.page
  return page === undefined ? undefined : formatManualCommand(page)
}
