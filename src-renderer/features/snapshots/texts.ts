export const texts = {
  title: 'Snapshots',
  saved: {
    about: 'Saves and restores all records, offsets, groups, transactions, schemas, users and settings.',
    columns: { name: 'Name', saved: 'Saved', size: 'Size', since: 'Changes since', actions: 'Actions' },
    sizeHint: 'Most files are shared with the cluster, and take no extra space',
    automatic: 'automatic',
    automaticHint: 'Saved before a restore. Only the newest five are kept, unless you rename them.',
    save: 'Save snapshot',
    restore: 'Restore…',
    restoreNamed: (name: string) => `Restore… ${name}`,
    more: (name: string) => `More actions for ${name}`,
    asFile: 'Export as a bundle…',
    rename: 'Rename…',
    remove: 'Delete…',
    none: 'No snapshots yet',
    noneText: 'Save one now, and restore it at any time. Tests can do the same:',
    code: "await cluster.snapshot('seeded')\nawait cluster.restore('seeded')",
    codeLabel: 'Code for tests',
  },
  since: {
    nothing: 'none detected',
    unknown: 'unknown',
    partly: 'other changes are unknown',
  },
  name: {
    label: 'Name',
    saveTitle: 'Save snapshot',
    saveText: 'Includes records, offsets, groups, transactions, schemas, users and settings. Applications keep running.',
    save: 'Save',
    renameTitle: (name: string) => `Rename “${name}”`,
    rename: 'Rename',
    missing: 'Enter a name',
    proposed: (number: number) => `Snapshot ${number}`,
  },
  restore: {
    title: (name: string) => `Restore “${name}”?`,
    what: (when: string) =>
      `This replaces all records, offsets, groups, transactions, schemas, users and settings (saved ${when}).`,
    since: (changes: string) => `Changes since then: ${changes}.`,
    savedFirst:
      'The current state is saved first, so you can undo this. Faults, copies, imports and exports stop. The timeline and the lag history start over.',
    applications:
      'The brokers restart. Producers reconnect, and consumers resume from the restored offsets. Restart transactional producers, consumers without a group, and applications with local state.',
    action: 'Restore',
    done: (name: string) => `Restored “${name}”`,
    replaced: (name: string) => `The previous state is saved as “${name}”.`,
  },
  remove: {
    title: (name: string) => `Delete “${name}”?`,
    text: 'You will no longer be able to restore it. The cluster is not affected.',
    action: 'Delete',
  },
} as const
