export * from './keep.ts';
export * from './kube-store.ts';
export * from './secret-data.ts';
export * from './times.ts';
