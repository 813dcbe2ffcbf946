import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'

/** UI text for the metadata log. */
export const texts = {
  page: 'Metadata',
  none: 'The metadata log is not on this computer',
  noneHint: 'Metadata is available for the local cluster, and for log directories opened with: brokerbench open DIRECTORY',

  state: {
    title: 'State',
    holds: (brokers: number, topics: number) => `${plural(brokers, 'broker')} and ${plural(topics, 'topic')}`,
    now: (holds: string) => `The cluster has ${holds}.`,
    after: (offset: number, holds: string) =>
      offset < 0 ? 'The log starts empty.' : `After offset ${formatCount(offset)}, it had ${holds}.`,
    lastChange: (time: string, summary: string) => `Last change, at ${time}: ${summary}`,
    backToNow: 'Back to now',
    slider: 'Metadata log offset',
    earlier: 'Previous change',
    later: 'Next change',
    find: 'Find a topic, broker or setting',
    more: (count: number, isFiltered: boolean) =>
      `${formatCount(count)} more: ${isFiltered ? 'type more of the name' : 'search for them by name'}`,
    foundOf: (found: number, count: number) => `${formatCount(found)} of ${formatCount(count)}`,
    nothingFound: (text: string) => `Nothing matches “${text}”`,
    history: (name: string) => `Show records for ${name}`,
    sections: {
      brokers: 'Brokers',
      topics: 'Topics',
      configs: 'Settings',
      features: 'Features',
      controllers: 'Controllers',
      quotas: 'Quotas',
      users: 'Users',
      acls: 'ACLs',
      tokens: 'Delegation tokens',
      producers: 'Producer IDs',
    },
  },

  records: {
    title: 'Metadata records',
    about: (subject: string) => `for ${subject}`,
    all: 'Show all',
    earlier: 'Earlier records',
    none: 'No records',
    travel: (offset: number) => `Show the state right after offset ${formatCount(offset)}`,
    like: (count: number) => `and ${formatCount(count)} similar`,
    epoch: (epoch: number) => `epoch ${epoch}`,
  },
} as const
