package peer

import (
	"context"
	_ "embed"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/redis/go-redis/v9"

	"pinfold/internal/domain/fact"
)

//go:embed redis.lua
var script string

var addTaps = redis.NewScript(script)

type redisStore struct {
	numbers
	server *server
	client *redis.Client
}

// OpenRedis starts a Redis server and returns a [Store] for the given people. The server stores its files in dir, which must be empty or
// not exist. Redis syncs each write to disk before it responds (appendfsync always). The program redis-server must be in PATH.
func OpenRedis(ctx context.Context, dir string, people []Person) (Store, error) {
	program, err := exec.LookPath("redis-server")
	if err != nil {
		return nil, errors.New("redis-server is not installed: apt-get install redis-server")
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	socket := filepath.Join(dir, "redis.sock")
	server, err := start(exec.Command(program, "--dir", dir, "--port", "0", "--unixsocket", socket,
		"--appendonly", "yes", "--appendfsync", "always", "--save", "", "--auto-aof-rewrite-min-size", "4gb"))
	if err != nil {
		return nil, err
	}
	r := &redisStore{
		numbers: numbersOf(people), server: server,
		client: redis.NewClient(&redis.Options{Network: "unix", Addr: socket, PoolSize: connections}),
	}
	if err := addTaps.Load(ctx, r.client).Err(); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// Add implements Store.
func (r *redisStore) Add(ctx context.Context, halves []fact.Half) error {
	taps, err := r.taps(halves)
	if err != nil {
		return err
	}
	args := make([]any, 0, 4*len(taps))
	for _, t := range taps {
		args = append(args, t.id[:], t.lo, t.hi, int16(t.sides))
	}
	if err := addTaps.EvalSha(ctx, r.client, nil, args...).Err(); !errors.Is(err, redis.Nil) {
		return err
	}
	return nil
}

// Face implements Store.
func (r *redisStore) Face(ctx context.Context, wearer fact.WearerID) (Face, error) {
	person := strconv.Itoa(int(r.wearers[wearer]))
	pipe := r.client.Pipeline()
	score, awards := pipe.ZScore(ctx, "leaderboard", person), pipe.SMembers(ctx, "awards:"+person)
	if _, err := pipe.Exec(ctx); err != nil && !errors.Is(err, redis.Nil) { // who has no friends has no score
		return Face{}, err
	}
	list, err := toNumbers(awards.Val())
	return faceOf(uint32(-score.Val()), list), err
}

// Check implements Store.
func (r *redisStore) Check(ctx context.Context, friendships int) error {
	b, err := r.books(ctx)
	if err != nil {
		return err
	}
	return b.check(friendships)
}

func (r *redisStore) books(ctx context.Context) (*books, error) {
	b := &books{friends: map[int32][]int32{}, awards: map[int32][]int32{}}
	people := make([]int32, 0, len(r.wearers))
	for _, person := range r.wearers {
		people = append(people, person)
	}
	for some := range slices.Chunk(people, 1000) {
		for kind, lists := range map[string]map[int32][]int32{"friends:": b.friends, "awards:": b.awards} {
			if err := r.lists(ctx, kind, some, lists); err != nil {
				return nil, err
			}
		}
	}
	board, err := r.client.ZRangeWithScores(ctx, "leaderboard", 0, -1).Result()
	if err != nil {
		return nil, err
	}
	for _, z := range board {
		person, err := toNumbers([]string{z.Member.(string)})
		if err != nil {
			return nil, err
		}
		b.board = append(b.board, place{person[0], int32(-z.Score)})
	}
	return b, nil
}

// lists reads what there is of some people under keys of that kind.
func (r *redisStore) lists(ctx context.Context, kind string, people []int32, to map[int32][]int32) error {
	found, err := r.client.Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, person := range people {
			p.SMembers(ctx, kind+strconv.Itoa(int(person)))
		}
		return nil
	})
	if err != nil {
		return err
	}
	for i, person := range people {
		list, err := toNumbers(found[i].(*redis.StringSliceCmd).Val())
		if err != nil {
			return err
		}
		if len(list) > 0 {
			to[person] = list
		}
	}
	return nil
}

// Close implements Store.
func (r *redisStore) Close() error { return errors.Join(r.client.Close(), r.server.stop()) }

func toNumbers(list []string) ([]int32, error) {
	numbers := make([]int32, len(list))
	for i, text := range list {
		n, err := strconv.ParseInt(text, 10, 32)
		if err != nil {
			return nil, err
		}
		numbers[i] = int32(n)
	}
	return numbers, nil
}
