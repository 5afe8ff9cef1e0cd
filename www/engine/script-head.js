export * from './fallbacks.js';
