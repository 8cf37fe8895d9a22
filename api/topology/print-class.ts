import { stringify } from 'yaml';
import { listClassDocuments } from './built-in-classes.ts';

export const printClass = (name: string): string =>
  listClassDocuments(name)
    .map((fields) => stringify(fields, { aliasDuplicateObjects: false, lineWidth: 0 }))
    .join('---\n');
