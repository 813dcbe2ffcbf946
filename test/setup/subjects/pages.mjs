// @ts-check
import { browser } from './test-paths.mjs'

/** @type {import('../slow-tests.mjs').Subjects} */
export const pageSubjects = {
  'every page': {
    tests: browser('screens'),
    inputs: ['src-renderer'],
  },
  shell: {
    tests: browser('foreign', 'frame', 'layout', 'restricted', 'settings', 'small-window', 'steady-layout', 'tasks', 'workspace'),
    inputs: [
      'src-renderer/app',
      'src-renderer/bridge',
      'src-renderer/navigation',
      'src-renderer/preferences',
      'src-renderer/styles',
      'src-renderer/tab-state',
      'src-renderer/tasks',
      'src-renderer/widgets',
      'src-renderer/features/settings',
      'src-main/api/web',
      'src-main/shared/commands',
    ],
  },
  layout: {
    tests: browser('layout'),
    inputs: [
      'src-renderer/features/inspector',
      'src-renderer/features/messages/grid',
      'src-renderer/features/produce',
      'src-renderer/features/schemas',
    ],
  },
  messages: {
    tests: browser('messages', 'scan'),
    inputs: [
      'src-renderer/features/messages',
      'src-renderer/app/topic',
      'src-renderer/common/query-box',
      'src-renderer/common/records',
      'src-renderer/common/time',
      'src-renderer/navigation/topic-address.ts',
      'src-main/records/messages',
      'src-main/shared/time',
      'src-main/shared/query',
    ],
  },
  rows: {
    tests: browser('failures', 'list-model', 'messages-rows', 'steady-layout'),
    inputs: [
      'src-renderer/features/messages/grid',
      'src-renderer/features/messages/live',
      'src-renderer/features/messages/reading',
      'src-renderer/common/decoders',
    ],
  },
  inspector: {
    tests: browser('inspector', 'steady-layout'),
    inputs: ['src-renderer/features/inspector', 'src-renderer/common/record-history', 'src-renderer/editor'],
  },
  'statistics and keys': {
    tests: browser('keys', 'stats'),
    inputs: [
      'src-renderer/features/messages/keys',
      'src-renderer/features/messages/scan',
      'src-renderer/features/messages/stats',
      'src-main/records/keys',
      'src-main/records/stats',
    ],
  },
  'several topics': {
    tests: browser('topic-set', 'uncommitted-match'),
    inputs: ['src-renderer/features/messages/topic-set', 'src-renderer/app/palette', 'src-main/records/topic-set'],
  },
  'views and transfers': {
    tests: browser('copy', 'views'),
    inputs: [
      'src-renderer/features/messages/transfer',
      'src-renderer/features/messages/views',
      'src-renderer/common/files',
      'src-renderer/common/masking',
    ],
  },
  groups: {
    tests: browser('chart-pointer', 'groups', 'lag', 'share-group', 'skip-record', 'topology'),
    inputs: [
      'src-renderer/features/groups',
      'src-renderer/charts',
      'src-renderer/common/changes',
      'src-renderer/common/monitoring',
      'src-renderer/common/watches',
      'src-renderer/timeline',
    ],
  },
  overview: {
    tests: browser('applications', 'brokers', 'overview', 'quorum', 'wire'),
    inputs: [
      'src-renderer/features/applications',
      'src-renderer/features/metadata',
      'src-renderer/features/overview',
      'src-renderer/features/requests',
      'src-renderer/features/timeline',
      'src-renderer/common/cluster',
      'src-renderer/common/monitoring',
    ],
  },
  topics: {
    tests: browser('topics'),
    inputs: [
      'src-renderer/features/topics',
      'src-renderer/common/changes',
      'src-renderer/common/configs',
      'src-renderer/common/topics',
    ],
  },
  produce: {
    tests: browser('produce'),
    inputs: ['src-renderer/features/produce'],
  },
  'dead letters': {
    tests: browser('dead-letters'),
    inputs: ['src-renderer/features/dead-letters', 'src-main/records/dead-letters', 'src-main/transfer/dead-letters'],
  },
  schemas: {
    tests: browser('schemas'),
    inputs: [
      'src-renderer/features/schemas',
      'src-renderer/app/topic',
      'src-main/formats/decoders/identify-schema.ts',
      'src-main/schema-registry',
    ],
  },
  snapshots: {
    tests: browser('snapshots'),
    inputs: ['src-renderer/features/slices', 'src-renderer/features/snapshots', 'src-renderer/common/masking'],
  },
  'connections page': {
    tests: browser('connections', 'replaced-cluster', 'routes'),
    inputs: ['src-renderer/features/connections', 'src-renderer/features/kafka-connect'],
  },
  'faults page': {
    tests: browser('faults', 'proxy'),
    inputs: ['src-renderer/features/faults', 'src-renderer/features/scenarios', 'src-renderer/common/faults'],
  },
  'access page': {
    tests: browser('access'),
    inputs: ['src-renderer/features/access'],
  },
  'storage page': {
    tests: browser('directory'),
    inputs: ['src-renderer/features/storage', 'src-renderer/features/transactions'],
  },
  'labs page': {
    tests: browser('labs'),
    inputs: ['src-renderer/features/labs'],
  },
  'desktop window': {
    tests: ['test/e2e/window'],
    inputs: [
      'src-main/desktop',
      'src-main/entry-points/index.ts',
      'src-main/setup',
      'src-renderer/app/links',
      'src-renderer/app/tabs',
      'src-renderer/bridge',
      'electron-builder.yml',
      'electron.config.ts',
      'src-main/shared/commands',
    ],
  },
}
